package io.tenure.benchmarks.locks;

import java.util.ArrayList;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;

/// Measures the time that a lock adds to calls that [arrive at random][ArrivalRound] at four
/// clients. It takes `--stores`, `--warm-up`, `--rounds`, `--round-trip-ms`, `--names`, `--calls`
/// for each round, and `--rates` in calls a second.
public final class ArrivalComparison {
  private static final int CLIENTS = 4;

  static final Table TABLE =
      new Table(
          "| Store | Calls a second | Library | Median | 99th percentile |",
          "|---|--:|---|--:|--:|",
          ArrivalComparison::rows);

  private ArrivalComparison() {}

  /// Prints the table.
  public static void main(String... args) throws Exception {
    TABLE.print(Options.parse(args));
    // The clients of some stores leave non-daemon threads behind.
    System.exit(0);
  }

  /// Measures one store.
  static List<String> rows(String name, Options options) throws Exception {
    List<String> rows = new ArrayList<>();
    try (BusyStore store = BusyStore.start(name);
        SlowLink link = new SlowLink(store.server(), options.roundTrip());
        Competitors competitors = new Competitors(List.of(store.peer(), store.tenure()), link)) {
      competitors.growTo(CLIENTS);
      for (WaitingLocks client : competitors.allClients()) {
        Turns.lockNewNames(lock -> client.acquirer().acquire(lock).close(), options);
      }
      competitors.warmUp(
          name, options.warmUpSeconds(), (_, pool, own) -> warmUp(pool, own, options));
      for (int rate : options.rates()) {
        competitors
            .takeTurns(
                options.rounds(),
                (round, pool, own) ->
                    new ArrivalRound(round, CLIENTS, rate, options.calls(), options.newNames())
                        .run(pool, own))
            .forEach((library, own) -> rows.add(row(store.title(), rate, library.title(), own)));
      }
    }
    return rows;
  }

  /// Runs saturated locks, which get the code compiled soonest, and then a second of arrivals,
  /// which take the paths of a client that is often idle.
  private static List<Long> warmUp(
      ExecutorService pool, List<WaitingLocks> clients, Options options) throws Exception {
    BusyRound.run(pool, clients, CasComparison.THREADS, ArrivalRound.ACCOUNTS, 1.5);
    int rate = Collections.max(options.rates());
    return new ArrivalRound(System.nanoTime(), CLIENTS, rate, rate, options.newNames())
        .run(pool, clients);
  }

  /// Formats the quantiles of all calls, and the range of the rounds' own 99th percentiles.
  private static String row(String store, int rate, String library, List<List<Long>> rounds) {
    List<Long> all = rounds.stream().flatMap(List::stream).toList();
    DoubleSummaryStatistics tails =
        rounds.stream().mapToDouble(it -> Turns.quantileMillis(it, 0.99)).summaryStatistics();
    return String.format(
        Locale.ROOT,
        "| %s | %d | %s | %,.1f ms | %,.0f ms (%,.0f to %,.0f) |",
        store,
        rate,
        library,
        Turns.quantileMillis(all, 0.5),
        Turns.quantileMillis(all, 0.99),
        tails.getMin(),
        tails.getMax());
  }
}
