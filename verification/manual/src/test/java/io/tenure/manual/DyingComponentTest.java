package io.tenure.manual;

import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.CoordinationEvent.TaskFailed;
import io.tenure.LeaderLatch;
import io.tenure.Lease;
import io.tenure.SingletonTask;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.inmemory.InMemoryStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Runs the guide's sample for a component that reports its death, in a leader and a standby.
class DyingComponentTest {
  private final InMemoryStore store = InMemoryStore.create();
  private final List<String> steps = new CopyOnWriteArrayList<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final Replica first = new Replica("first");
  private final Replica second = new Replica("second");

  private final class Replica {
    final CompletableFuture<Consumer<Exception>> onDeath = new CompletableFuture<>();
    final CoordinationClient client;
    final LeaderLatch latch;

    Replica(String name) {
      client =
          CoordinationClient.builder(InMemoryBackend.on(store))
              .candidate(name)
              .leaseTtl(Duration.ofMinutes(10))
              .onEvent(event -> {
                if (event instanceof TaskFailed failed) {
                  failures.add(failed.cause());
                }
              })
              .build();
      latch = client.leaderLatch("orders").drainWithin(Duration.ofMinutes(1));
    }

    void start() {
      SingletonTask.start(
          latch,
          lease -> {
            var failure = new CompletableFuture<Exception>();
            try (var _ = startConsumer(lease, failure::complete)) {
              throw failure.get(); // The end of the term interrupts this wait.
            }
          });
    }

    private AutoCloseable startConsumer(Lease lease, Consumer<Exception> onFailure) {
      steps.add(client.candidate() + " starts");
      onDeath.complete(onFailure);
      return () -> {
        boolean isOrderly = lease.isHeld() && !Thread.currentThread().isInterrupted();
        steps.add(client.candidate() + (isOrderly ? " stops" : " is cut short"));
      };
    }
  }

  @BeforeEach
  void startBoth() {
    first.start();
    eventually(() -> assertThat(first.onDeath).isDone());
    second.start();
    eventually(() -> assertThat(first.client.election("orders").queue()).hasSize(2));
  }

  @AfterEach
  void closeBoth() {
    second.client.close();
    first.client.close();
  }

  private void assertMoves() {
    eventually(
        () -> assertThat(steps).containsExactly("first starts", "first stops", "second starts"));
  }

  @Test
  void aDeathIsAFailureAndTheStandbyTakesOver() {
    IOException death = new IOException("the broker has closed the connection");

    first.onDeath.join().accept(death);

    assertMoves();
    eventually(() -> assertThat(failures).containsExactly(death));
  }

  @Test
  void aHandoverClosesTheComponentAndIsNoFailure() {
    first.latch.resignAsync();

    assertMoves();
    assertThat(failures).isEmpty();
  }
}
