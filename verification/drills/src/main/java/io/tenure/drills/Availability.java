package io.tenure.drills;

import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Measures how long there is no leader after the leader is stopped, killed or paused, and after
/// the store's own leader is killed or paused. The program starts real clusters, and runs the
/// replicas in separate processes. It prints a table and draws a chart.
public final class Availability {
  private static final Path CHART = Path.of("target", "availability.svg");

  private final AvailabilityArguments arguments;
  private final PrintStream out;
  private final Cleanup cleanup;

  private Availability(AvailabilityArguments arguments, PrintStream out, Cleanup cleanup) {
    this.arguments = arguments;
    this.out = out;
    this.cleanup = cleanup;
  }

  /// Runs the measurement and ends the JVM with an exit code, see `--help`.
  public static void main(String... args) {
    System.exit(
        MainProgram.run("availability", System.out, (out, cleanup) -> run(out, cleanup, args)));
  }

  private static boolean run(PrintStream out, Cleanup cleanup, String... args) throws Exception {
    AvailabilityArguments arguments = AvailabilityArguments.parse(args);
    if (arguments.help) {
      out.print(arguments.usage());
      return true;
    }
    return new Availability(arguments, out, cleanup).run();
  }

  /// Returns whether every measurement succeeded.
  private boolean run() throws Exception {
    List<MeasuredStore> stores = start();
    String before = load();
    // Failovers that take only milliseconds are measured on one store at a time, so that the
    // measurements do not disturb each other. Failovers that mostly wait for a TTL are measured on
    // all stores concurrently.
    oneByOne(stores, Series.STOP);
    oneByOne(stores, Series.CRASH_DIRECTORY);
    sideBySide(stores, Series.KILL);
    sideBySide(stores, Series.FREEZE);
    oneByOne(stores, Series.STORE_LEADER);
    oneByOne(stores, Series.STORE_LEADER_FROZEN);
    out.println();
    out.printf(
        Locale.ROOT,
        "%s. %d processors, load %s before and %s after.%n%n",
        String.join(", ", stores.stream().map(MeasuredStore::description).distinct().toList()),
        Runtime.getRuntime().availableProcessors(),
        before,
        load());
    List<Outages> outages = stores.stream().flatMap(store -> store.outages().stream()).toList();
    out.print(OutageTable.of(outages));
    out.printf("%nChart of this run: %s%n", FailoverChart.write(outages, CHART));
    List<String> failures = stores.stream().flatMap(store -> store.failure().stream()).toList();
    failures.forEach(failure -> out.println("FAIL  " + failure));
    return failures.isEmpty();
  }

  private List<MeasuredStore> start() throws Exception {
    LedgerServer server = cleanup.add(LedgerServer.start());
    new Ledger(server.url(), server.password(), false).create();
    List<MeasuredStore> stores = new ArrayList<>();
    for (Stores kind : arguments.stores) {
      for (RunningStore store : kind.startMeasured()) {
        cleanup.add(store);
        for (Duration ttl : ttls(store.uri())) {
          stores.add(new MeasuredStore(store, ttl, arguments.runs, server, cleanup, out));
        }
      }
    }
    return stores;
  }

  /// Returns the TTLs to measure, or the store's default TTL if the arguments name none.
  private List<Duration> ttls(String uri) {
    return arguments.ttls.isEmpty()
        ? List.of(Stores.connect(uri).traits().defaultTtl())
        : List.copyOf(arguments.ttls);
  }

  private void oneByOne(List<MeasuredStore> stores, Series series) throws InterruptedException {
    if (arguments.series.contains(series)) {
      for (MeasuredStore store : stores) {
        store.measure(series);
      }
    }
  }

  private void sideBySide(List<MeasuredStore> stores, Series series) throws Exception {
    if (!arguments.series.contains(series)) {
      return;
    }
    ExecutorService threads = Executors.newFixedThreadPool(stores.size());
    try {
      List<Callable<Void>> tasks = new ArrayList<>();
      for (MeasuredStore store : stores) {
        tasks.add(() -> {
          store.measure(series);
          return null;
        });
      }
      for (Future<Void> task : threads.invokeAll(tasks)) {
        task.get();
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    } finally {
      threads.shutdownNow();
    }
  }

  private static String load() {
    double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    return load < 0 ? "unknown" : String.format(Locale.ROOT, "%.1f", load);
  }
}
