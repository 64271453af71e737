package io.tenure.postgres;

import static io.tenure.testkit.Eventually.answer;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.testkit.Eventually;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class KeeperFallbackTest {
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  @Test
  void aReleaseWhoseTurnComesTooLateIsNotSent() {
    AtomicLong nowNanos = new AtomicLong();
    KeeperFallback fallback = new KeeperFallback(nowNanos::get, MAX_WAIT);
    SQLException full = new SQLException("too many clients");
    CompletableFuture<String> first = new CompletableFuture<>();
    fallback.inTurn(full, () -> first);
    CompletableFuture<String> late = fallback.inTurn(full, () -> completedFuture("sent"));
    nowNanos.set(1);
    CompletableFuture<String> inTime = fallback.inTurn(full, () -> completedFuture("sent"));

    nowNanos.set(MAX_WAIT.toNanos());
    first.complete("sent");

    assertThat(late).failsWithin(Eventually.BOUND).withThrowableThat().withCause(full);
    assertThat(answer(inTime)).isEqualTo("sent");
  }
}
