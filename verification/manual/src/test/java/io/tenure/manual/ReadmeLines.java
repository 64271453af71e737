package io.tenure.manual;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.tenure.Candidate;
import io.tenure.CoordinationClient;
import io.tenure.FencingToken;
import io.tenure.LeaderLatch;
import io.tenure.LeadershipListener;
import io.tenure.Lease;
import io.tenure.LeaseLock;
import io.tenure.LossReason;
import io.tenure.Schedule;
import io.tenure.SingletonTask;
import io.tenure.Subscription;
import io.tenure.fencing.GuardedDatabase;
import io.tenure.spi.Backend;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * The code of the README and of some guides, in a class that is compiled; {@link ReadmeTest}
 * compares the two. It is never run: the {@code …Example} classes are.
 */
@SuppressWarnings({"try", "unused"})
abstract class ReadmeLines {
  void readme(DataSource dataSource) throws InterruptedException, SQLException {
    var database = GuardedDatabase.using(dataSource).createTable();
    var client = CoordinationClient.create(Backend.connect("etcd://localhost:2379"));
    Runtime.getRuntime().addShutdownHook(new Thread(client::close));

    SingletonTask.start(
        client.leaderLatch("reports"),
        lease -> {
          while (lease.isHeld()) {
            database.run(lease, tx -> rebuildReports(tx));
            Thread.sleep(60_000);
          }
        });
    Thread.currentThread().join();

    try (Lease lease = client.lock("accounts/42").acquire()) {
      transfer(lease.token());
    }
  }

  void task() throws InterruptedException {
    var client = CoordinationClient.create(Backend.connect(System.getenv("TENURE_STORE")));
    Runtime.getRuntime().addShutdownHook(new Thread(client::close));

    LeaderLatch latch = client.leaderLatch("reports");
    SingletonTask.start(
        latch,
        lease -> {
          while (lease.isHeld()) {
            System.out.println("leading with token " + lease.token());
            Thread.sleep(1_000);
          }
        });
    Thread.currentThread().join();
  }

  void job() throws InterruptedException {
    var client = CoordinationClient.create(Backend.connect(System.getenv("TENURE_STORE")));
    Runtime.getRuntime().addShutdownHook(new Thread(client::close));

    client
        .jobs()
        .named("reports")
        .schedule(
            Schedule.every(Duration.ofMinutes(1)),
            (lease, due) ->
                System.out.println("report of " + due + " with token " + lease.token()));
    Thread.currentThread().join();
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

  void asLock(CoordinationClient client) throws InterruptedException {
    LeaseLock lock = client.lock("accounts/42").asLock();
    if (lock.tryLock(200, MILLISECONDS)) {
      try {
        transfer(lock.lease().token());
      } finally {
        lock.unlock();
      }
    }
  }

  void lock(CoordinationClient client) throws InterruptedException {
    try (Lease lease = client.lock("accounts/42").acquire()) {
      System.out.println("holding the lock with token " + lease.token());
    }
    Optional<Lease> maybe = client.lock("accounts/42").tryAcquire(Duration.ofSeconds(2));
  }

  void check(LeaderLatch latch) {
    System.out.println(latch.isLeader() ? "leader" : "standby");
  }

  void observe(CoordinationClient client) {
    Subscription s = client.election("reports").observe(leader -> log(leader));
  }

  abstract void startConsumer(FencingToken token);

  abstract void stopConsumer();

  abstract void rebuildReports(Connection tx);

  abstract void transfer(FencingToken token);

  abstract void log(Optional<Candidate> leader);
}
