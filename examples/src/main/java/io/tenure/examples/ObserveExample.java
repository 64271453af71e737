package io.tenure.examples;

import io.tenure.Candidate;
import io.tenure.CoordinationClient;
import io.tenure.LeaderLatch;
import io.tenure.Subscription;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/**
 * Shows how to observe the leader of an election. An observer does not have to be a candidate, and
 * writes nothing to the store.
 */
public final class ObserveExample {
  private static final CountDownLatch CHANGES = new CountDownLatch(2);

  private ObserveExample() {}

  /** Prints the election's state before and after a leader is elected. */
  public static void main(String... args) throws InterruptedException {
    try (CoordinationClient client =
            CoordinationClient.builder(Stores.fromArguments(args))
                .candidate("billing-3")
                .metadata(Map.of("address", "10.0.0.3:8080"))
                .build();
        Subscription observation = client.election("reports").observe(ObserveExample::show);
        LeaderLatch latch = client.leaderLatch("reports").start()) {
      latch.await();
      CHANGES.await();
    }
  }

  private static void show(Optional<Candidate> leader) {
    System.out.println(
        leader
            .map(l -> l.id() + " leads at " + l.metadata().get("address") + ", token " + l.token())
            .orElse("no leader"));
    CHANGES.countDown();
  }
}
