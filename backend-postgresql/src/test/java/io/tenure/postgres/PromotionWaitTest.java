package io.tenure.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PromotionWaitTest {
  private static final Duration TTL = Duration.ofSeconds(15);

  private final AtomicLong nanos = new AtomicLong(-5);
  private final PromotionWait wait = new PromotionWait(TTL, nanos::get);

  private boolean hasPassedAfter(int seconds, String history) {
    nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
    return wait.hasPassed(history, Duration.ZERO, /* keepsTimeouts= */ false);
  }

  @Test
  void anotherServerBeginsTheCountAnew() {
    assertThat(hasPassedAfter(0, "a")).isFalse();
    assertThat(hasPassedAfter(14, "a")).isFalse();
    assertThat(hasPassedAfter(1, "b")).isFalse();
    assertThat(hasPassedAfter(14, "b")).isFalse();
    assertThat(hasPassedAfter(1, "b")).isTrue();
  }

  @Test
  void timeoutsBeginShortlyAfterTheWait() {
    assertThat(wait.sinceHeldBack()).isEmpty();
    hasPassedAfter(0, "a");
    hasPassedAfter(5, "a");
    assertThat(wait.sinceHeldBack()).contains(Duration.ofSeconds(-1));

    wait.end();
    nanos.addAndGet(Duration.ofSeconds(3).toNanos());
    wait.end();
    assertThat(wait.sinceHeldBack()).contains(Duration.ofSeconds(2));
    assertThat(wait.problems()).isEmpty();
  }
}
