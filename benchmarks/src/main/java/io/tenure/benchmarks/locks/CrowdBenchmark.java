package io.tenure.benchmarks.locks;

import io.tenure.benchmarks.locks.BusyRound.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Measures how many clients one lock of Tenure can serve. Each client has one thread, and asks for
 * the lock again as soon as it has released it. It takes {@code --stores}, {@code --warm-up},
 * {@code --seconds} and {@code --round-trip-ms}.
 */
public final class CrowdBenchmark {
  private static final List<Integer> CLIENTS = List.of(10, 50, 100, 150, 200);

  static final Table TABLE =
      new Table(
          "| Store | Clients | Grants a second | Clients without a grant |",
          "|---|--:|--:|--:|",
          (store, options) -> rows(store, options, CLIENTS));

  private CrowdBenchmark() {}

  /** Prints the table. */
  public static void main(String... args) throws Exception {
    TABLE.print(Options.parse(args));
    // The clients of some stores leave non-daemon threads behind.
    System.exit(0);
  }

  /** Measures one store with each number of clients, in ascending order. */
  static List<String> rows(String name, Options options, List<Integer> counts) throws Exception {
    List<String> rows = new ArrayList<>();
    List<WaitingLocks> clients = new ArrayList<>();
    ExecutorService pool = Executors.newCachedThreadPool();
    try (BusyStore store = BusyStore.start(name);
        SlowLink link = new SlowLink(store.server(), options.roundTrip())) {
      try {
        for (int count : counts) {
          boolean isCold = clients.isEmpty();
          while (clients.size() < count) {
            clients.add(store.tenure().connector().connect(link));
            clients.get(clients.size() - 1).acquirer().acquire("first").close();
          }
          if (isCold) {
            BusyRound.run(pool, clients, 1, 1, options.warmUpSeconds());
          }
          rows.add(row(name, BusyRound.run(pool, clients, 1, 1, options.seconds())));
        }
      } finally {
        pool.shutdownNow();
        for (WaitingLocks client : clients) {
          client.stop().close();
        }
      }
    }
    return rows;
  }

  private static String row(String store, Result result) {
    return String.format(
        Locale.ROOT,
        "| %s | %d | %,.0f | %d |",
        store,
        result.grantsOfBusiest().size(),
        result.grantsPerSecond(),
        result.grantsOfBusiest().stream().filter(grants -> grants == 0).count());
  }
}
