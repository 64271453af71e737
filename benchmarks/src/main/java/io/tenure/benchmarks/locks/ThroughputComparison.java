package io.tenure.benchmarks.locks;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Measures the throughput of Tenure and its [rival][Rivals] in the same way on every store, prints
/// one table, and draws the chart of the README. It takes `--stores`, `--warm-up`, `--seconds`,
/// `--rounds`, `--names` and `--round-trip-ms`.
public final class ThroughputComparison {
  private static final List<Integer> THREADS = List.of(1, CasComparison.THREADS);

  private final Options options;
  private final ExecutorService threads;
  private final ThroughputChart chart;

  private ThroughputComparison(Options options, ExecutorService threads, ThroughputChart chart) {
    this.options = options;
    this.threads = threads;
    this.chart = chart;
  }

  /// Prints the table, and writes the chart to `target/throughput.svg`.
  public static void main(String... args) throws Exception {
    print(Options.parse(args));
    // The clients of some stores leave non-daemon threads behind.
    System.exit(0);
  }

  static void print(Options options) throws Exception {
    ThroughputChart chart = new ThroughputChart(options.newNames());
    new Table(
            "| Store | Threads | Other library | Its rate | Tenure's rate | Ratio |",
            "|---|--:|---|--:|--:|--:|",
            (store, given) -> rows(store, given, chart).lines().toList())
        .print(options);
    System.out.println("\nChart: " + chart.write());
  }

  /// Measures one store, and adds it to the chart.
  static String rows(String store, Options options, ThroughputChart chart) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(CasComparison.THREADS);
    try (Rivals rivals = Rivals.start(store, options.roundTrip())) {
      return new ThroughputComparison(options, threads, chart).measure(rivals);
    } finally {
      threads.shutdownNow();
    }
  }

  private String measure(Rivals rivals) throws Exception {
    try (Locker tenure = rivals.tenure().connect().call();
        Locker peer = rivals.peer().connect().call()) {
      warmUp(tenure);
      warmUp(peer);
      StringBuilder rows = new StringBuilder();
      for (int count : THREADS) {
        double[] own = new double[options.rounds()];
        double[] other = new double[options.rounds()];
        for (int round = 0; round < options.rounds(); round++) {
          own[round] = perSecond(tenure, count, options.seconds());
          other[round] = perSecond(peer, count, options.seconds());
        }
        rows.append(report(rivals, count, own, other));
      }
      return rows.toString();
    }
  }

  private void warmUp(Locker locker) throws Exception {
    Turns.lockNewNames(locker::cycle, options);
    perSecond(locker, CasComparison.THREADS, options.warmUpSeconds() * 2 / 3);
    perSecond(locker, 1, options.warmUpSeconds() / 3);
  }

  private double perSecond(Locker locker, int count, double seconds) throws Exception {
    return Turns.perSecond(threads, locker, count, seconds, options.newNames());
  }

  private String report(Rivals rivals, int count, double[] own, double[] other) {
    chart.add(
        rivals.store().replaceFirst(" .*", ""),
        rivals.label(),
        count == 1 ? "1 thread" : count + " threads",
        Turns.median(Turns.ratios(own, other)));
    return String.format(
        Locale.ROOT,
        "| %s | %d | %s | %,.0f | %,.0f | %s |%n",
        rivals.store().replaceFirst(" \\(.*", ""),
        count,
        rivals.peer().name(),
        Turns.median(other),
        Turns.median(own),
        Turns.ratio(own, other));
  }
}
