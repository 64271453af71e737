package io.tenure.benchmarks;

import com.zaxxer.hikari.HikariDataSource;
import io.tenure.CoordinationClient;
import io.tenure.LeaderLatch;
import io.tenure.Lease;
import io.tenure.fencing.GuardedDatabase;
import io.tenure.spi.Backend;
import io.tenure.testkit.server.ChildProgram;
import io.tenure.testkit.server.StoreServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/// Measures for how long writes stop when a leader freezes while 32 of its threads write through
/// [GuardedDatabase]. The leases are in the same database, and all settings are the defaults.
public final class FrozenWriters {
  private static final int WRITERS = 32;
  private static final int RUNS = 3;
  private static final String ELECTION = "writers";

  private FrozenWriters() {}

  /// Prints a table for the databases that the arguments name, or else for all three.
  public static void main(String... args) throws Exception {
    System.out.println("| Database | Median | Maximum |\n|---|--:|--:|");
    for (String name : args.length > 0 ? List.of(args) : SqlDatabase.NAMES) {
      System.out.println(row(name, RUNS));
    }
  }

  static String row(String name, int runs) throws Exception {
    try (StoreServer server = SqlDatabase.start(name);
        HikariDataSource pool = pool(server.url(), 1);
        CoordinationClient client = CoordinationClient.create(Backend.connect(server.url()))) {
      GuardedDatabase database = GuardedDatabase.using(pool).createTable();
      try (Connection connection = pool.getConnection()) {
        execute(connection, "CREATE TABLE entry (amount INT)");
      }
      double[] seconds = new double[runs];
      for (int run = 0; run < runs; run++) {
        seconds[run] = secondsWithoutWrites(server.url(), client, database);
      }
      return String.format(
          Locale.ROOT,
          "| %s | %.1f s | %.1f s |",
          server.description(),
          Median.of(seconds).value(),
          Arrays.stream(seconds).max().orElseThrow());
    }
  }

  private static double secondsWithoutWrites(
      String url, CoordinationClient client, GuardedDatabase database) throws Exception {
    try (ChildProgram leader = ChildProgram.start(Leader.class, List.of(url))) {
      leader.line();
      try (LeaderLatch successor = client.leaderLatch(ELECTION).start()) {
        // The freeze should hit any point between two heartbeats.
        Thread.sleep(Duration.ofMillis(ThreadLocalRandom.current().nextLong(2_500, 5_000)));
        long frozen = System.nanoTime();
        leader.pause();
        write(database, successor.await());
        return (System.nanoTime() - frozen) / 1e9;
      }
    }
  }

  private static void write(GuardedDatabase database, Lease lease) throws SQLException {
    database.run(lease, tx -> execute(tx, "INSERT INTO entry VALUES (1)"));
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static HikariDataSource pool(String url, int size) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setMaximumPoolSize(size);
    return pool;
  }

  /// The process that is frozen.
  public static final class Leader {
    private Leader() {}

    /// Leads on the database with the given URL, prints a line once each thread has written, and
    /// keeps writing until the process is killed.
    public static void main(String... args) throws Exception {
      GuardedDatabase database = GuardedDatabase.using(pool(args[0], WRITERS));
      CoordinationClient client = CoordinationClient.create(Backend.connect(args[0]));
      Lease lease = client.leaderLatch(ELECTION).start().await();
      CountDownLatch started = new CountDownLatch(WRITERS);
      ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
      List<Future<Void>> writers =
          IntStream.range(0, WRITERS)
              .mapToObj(_ -> threads.submit(() -> keepWriting(database, lease, started)))
              .toList();
      started.await();
      System.out.println("writing");
      for (Future<Void> writer : writers) {
        writer.get();
      }
    }

    private static Void keepWriting(GuardedDatabase database, Lease lease, CountDownLatch started)
        throws SQLException {
      write(database, lease);
      started.countDown();
      while (true) {
        write(database, lease);
      }
    }
  }
}
