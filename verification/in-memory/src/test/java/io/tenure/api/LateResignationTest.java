package io.tenure.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.LeaderLatch;
import io.tenure.SingletonTask;
import io.tenure.inmemory.InMemoryBackend;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A resignation whose work outlasts both the drain time and the request timeout. */
@Tag("slow")
final class LateResignationTest {
  @Test
  void resignWaitsForWorkThatEndsWithinTheSafetyMargin() throws InterruptedException {
    try (CoordinationClient client =
        CoordinationClient.builder(InMemoryBackend.create())
            .leaseTtl(Duration.ofMinutes(10))
            .safetyMargin(Duration.ofMinutes(1))
            .requestTimeout(Duration.ofSeconds(1))
            .build()) {
      LeaderLatch latch = client.leaderLatch("reports").drainWithin(Duration.ofMillis(10));
      var begun = new CountDownLatch(1);
      var work = new CompletableFuture<Boolean>();
      SingletonTask.start(
          latch,
          lease -> {
            begun.countDown();
            work.join(); // This ignores the interrupt.
          });
      begun.await();

      work.completeOnTimeout(true, 2, TimeUnit.SECONDS);
      latch.resign();

      assertThat(work).isCompleted();
    }
  }
}
