package io.tenure.examples;

import io.tenure.CoordinationClient;
import io.tenure.Lease;
import io.tenure.SingletonTask;
import java.util.concurrent.CountDownLatch;

/** Shows work that is split into four shards, which the replicas divide among themselves. */
public final class ShardsExample {
  private static final CountDownLatch ALL = new CountDownLatch(4);

  private ShardsExample() {}

  /** Processes the shards, and exits once all four have started. */
  public static void main(String... args) throws InterruptedException {
    try (CoordinationClient client = CoordinationClient.create(Stores.fromArguments(args))) {
      SingletonTask shards =
          SingletonTask.startShards(
              client.leaderLatch("orders"), 4, (lease, shard) -> process(lease, shard));
      ALL.await();
      shards.close();
    }
  }

  private static void process(Lease lease, int shard) throws InterruptedException {
    System.out.println("processing shard " + shard + " of " + lease.name());
    ALL.countDown();
    // This wait is interrupted when the shard moves or this replica stops.
    new CountDownLatch(1).await();
  }
}
