package io.tenure.manual;

import io.tenure.Candidate;
import io.tenure.CoordinationClient;
import io.tenure.FencingToken;
import io.tenure.LeaderLatch;
import io.tenure.LeadershipListener;
import io.tenure.Lease;
import io.tenure.LossReason;
import io.tenure.SingletonTask;
import io.tenure.Subscription;
import io.tenure.spi.Backend;
import java.time.Duration;
import java.util.Optional;

/**
 * The code of some guides, in a class that is compiled; {@link ReadmeTest} compares the two. It is
 * never run: the {@code …Example} classes are.
 */
@SuppressWarnings({"try", "unused"})
abstract class ReadmeLines {
  void task() throws InterruptedException {
    try (var client = CoordinationClient.create(Backend.connect(System.getenv("TENURE_STORE")));
        var latch = client.leaderLatch("reports").start();
        var task =
            SingletonTask.start(
                latch,
                lease -> {
                  while (lease.isHeld()) {
                    rebuild(lease.token());
                    Thread.sleep(1_000);
                  }
                })) {
      awaitShutdown();
    }
  }

  void listen(LeaderLatch latch) {
    latch.addListener(
        new LeadershipListener() {
          @Override
          public void elected(Lease lease) {
            startConsumer(lease.token());
          }

          @Override
          public void resigning(Lease lease) {
            stopConsumer();
          }

          @Override
          public void lost(Lease lease, LossReason reason) {
            stopConsumer();
          }
        });
  }

  void lock(CoordinationClient client) throws InterruptedException {
    try (Lease lease = client.lock("accounts/42").acquire()) {
      transfer(lease);
    }
    Optional<Lease> maybe = client.lock("accounts/42").tryAcquire(Duration.ofSeconds(2));
  }

  void observe(CoordinationClient client) {
    Subscription s = client.election("reports").observe(leader -> log(leader));
  }

  abstract void startConsumer(FencingToken token);

  abstract void stopConsumer();

  abstract void rebuild(FencingToken token);

  abstract void awaitShutdown() throws InterruptedException;

  abstract void transfer(Lease lease);

  abstract void log(Optional<Candidate> leader);
}
