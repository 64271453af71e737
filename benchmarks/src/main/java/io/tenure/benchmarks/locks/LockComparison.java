package io.tenure.benchmarks.locks;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures Tenure's locks and the locks of each store's own client library, alternately on the same
 * server, and prints the results as tables.
 *
 * <ul>
 *   <li>{@code --stores=etcd,consul} selects the stores.
 *   <li>{@code --warm-up=30} sets the seconds of warm-up for each lock, before the first scenario.
 *   <li>{@code --seconds=3} sets how long each lock is measured in a round.
 *   <li>{@code --rounds=3} sets the number of rounds, which follow one round that is not counted.
 *   <li>{@code --uses=100000} measures an acquisition after that many uses of one name.
 *   <li>{@code --locks=10000} measures the cost of holding that many locks at once.
 *   <li>{@code --page=FILE} writes the tables between the markers in a page.
 * </ul>
 */
public final class LockComparison {
  /**
   * The scenarios that run during the warm-up. Together they execute the code of all scenarios
   * often enough for the JIT to compile it.
   */
  private static final List<Scenario> WARM_UP = List.of(Scenario.MANY_NAMES, Scenario.MANY_CLIENTS);

  private final long warmUpNanos;

  private final long roundNanos;
  private final int rounds;

  private LockComparison(Options options) {
    this.warmUpNanos = (long) (options.warmUpSeconds() * TimeUnit.SECONDS.toNanos(1));
    this.roundNanos = (long) (options.seconds() * TimeUnit.SECONDS.toNanos(1));
    this.rounds = options.rounds();
  }

  /** Runs the measurements that the arguments select. */
  public static void main(String... args) throws Exception {
    Options options = Options.parse(args);
    LockComparison comparison = new LockComparison(options);
    StringBuilder figures = new StringBuilder();
    try (MemoryDirectory used = MemoryDirectory.use()) {
      System.out.println("The servers' data is " + used.describe());
      for (String store : options.stores()) {
        try (BenchmarkStore target = BenchmarkStore.start(store)) {
          String section = comparison.section(target, options);
          System.out.print(section);
          figures.append(section);
        }
      }
    }
    if (options.page().isPresent()) {
      FiguresPage.update(options.page().get(), figures.toString());
    }
    // Exit explicitly, because the clients of some stores leave non-daemon threads behind, which
    // would keep the JVM alive.
    System.exit(0);
  }

  private String section(BenchmarkStore target, Options options) throws Exception {
    List<Row> rows = run(target);
    StringBuilder section = new StringBuilder();
    section.append(
        String.format(
            Locale.ROOT,
            "%n### %s%n%nThe benchmark ran on %d processors with Java %s. The throughput of a single"
                + " round differed from the median by at most %.0f %%.%n%n%s",
            target.store(),
            Runtime.getRuntime().availableProcessors(),
            Runtime.version().feature(),
            100 * rows.stream().mapToDouble(Row::spread).max().orElse(0),
            Row.header(target.implementations())));
    rows.forEach(row -> section.append(row.line(target.implementations())));
    if (options.uses() > 0) {
      section.append('\n').append(UsedName.measure(target, options.uses())).append('\n');
    }
    if (options.locks() > 0) {
      section.append('\n').append(ManyLocks.measure(target, options.locks())).append('\n');
    }
    return section.toString();
  }

  private List<Row> run(BenchmarkStore target) throws Exception {
    List<Row> rows = new ArrayList<>();
    if (roundNanos == 0) {
      return rows;
    }
    for (Scenario scenario : WARM_UP) {
      run(target, scenario, warmUpNanos / WARM_UP.size(), 0);
    }
    for (Scenario scenario : Scenario.values()) {
      rows.add(new Row(scenario, run(target, scenario, roundNanos, rounds)));
    }
    return rows;
  }

  /**
   * Measures every lock in every round, so that other load on the machine affects all locks alike.
   * The first round is not counted.
   */
  private static Map<LockImplementation, List<Figures>> run(
      BenchmarkStore target, Scenario scenario, long nanos, int rounds) throws Exception {
    Map<LockImplementation, ImplementationRun> runs = new LinkedHashMap<>();
    Map<LockImplementation, List<Figures>> results = new LinkedHashMap<>();
    try {
      for (LockImplementation implementation : target.implementations()) {
        if (!scenario.contended || implementation.canWait()) {
          runs.put(implementation, new ImplementationRun(scenario, implementation));
        }
      }
      for (int round = 0; round <= rounds; round++) {
        for (Map.Entry<LockImplementation, ImplementationRun> run : runs.entrySet()) {
          Figures figures = run.getValue().run(nanos, target.counts());
          if (round > 0) {
            results.computeIfAbsent(run.getKey(), it -> new ArrayList<>()).add(figures);
          }
        }
      }
    } finally {
      for (ImplementationRun run : runs.values()) {
        run.close();
      }
    }
    return results;
  }
}
