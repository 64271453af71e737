package io.tenure.benchmarks.locks;

import io.tenure.benchmarks.locks.BusyRound.Result;
import io.tenure.benchmarks.locks.BusyStore.Library;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.redisson.Redisson;
import org.redisson.config.Config;

/// Measures how many clients one lock can serve, for one library after the other. Each client has
/// one thread, and asks for the lock again as soon as it has released it. It takes `--stores`,
/// `--warm-up`, `--seconds` and `--round-trip-ms`.
public final class CrowdBenchmark {
  private static final List<Integer> CLIENTS = List.of(10, 50, 100);

  static final Table TABLE =
      new Table(
          "| Store | Library | Clients | Grants a second | Clients without a grant |",
          "|---|---|--:|--:|--:|",
          (store, options) -> rows(store, options, CLIENTS));

  private CrowdBenchmark() {}

  /// Prints the table.
  public static void main(String... args) throws Exception {
    TABLE.print(Options.parse(args));
    // The clients of some stores leave non-daemon threads behind.
    System.exit(0);
  }

  /// Measures one store with each number of clients, in ascending order.
  static List<String> rows(String name, Options options, List<Integer> counts) throws Exception {
    List<String> rows = new ArrayList<>();
    try (BusyStore store = BusyStore.start(name);
        SlowLink link = new SlowLink(store.server(), options.roundTrip())) {
      Library peer =
          name.equals("redis")
              ? new Library("Redisson", CrowdBenchmark::smallRedisson)
              : store.peer();
      for (Library library : List.of(store.tenure(), peer)) {
        for (Result result : measure(library, link, options, counts)) {
          rows.add(row(name, library.title(), result));
        }
      }
    }
    return rows;
  }

  /// With their default threads and connections, a crowd would open too many files.
  private static WaitingLocks smallRedisson(SlowLink link) {
    Config config = new Config().setNettyThreads(2);
    config.useSingleServer().setAddress(link.url()).setConnectionMinimumIdleSize(1);
    return WaitingLocks.redisson(Redisson.create(config));
  }

  private static List<Result> measure(
      Library library, SlowLink link, Options options, List<Integer> counts) throws Exception {
    List<Result> results = new ArrayList<>();
    List<WaitingLocks> clients = new ArrayList<>();
    ExecutorService pool = Executors.newCachedThreadPool();
    try {
      for (int count : counts) {
        while (clients.size() < count) {
          clients.add(library.connector().connect(link));
          clients.getLast().acquirer().acquire("first").close();
        }
        if (results.isEmpty()) {
          BusyRound.run(pool, clients, 1, 1, options.warmUpSeconds());
        }
        results.add(BusyRound.run(pool, clients, 1, 1, options.seconds()));
      }
      return results;
    } finally {
      pool.shutdownNow();
      for (WaitingLocks client : clients) {
        client.stop().close();
      }
    }
  }

  private static String row(String store, String library, Result result) {
    return String.format(
        Locale.ROOT,
        "| %s | %s | %d | %,.0f | %d |",
        store,
        library,
        result.grantsOfBusiest().size(),
        result.grantsPerSecond(),
        result.grantsOfBusiest().stream().filter(grants -> grants == 0).count());
  }
}
