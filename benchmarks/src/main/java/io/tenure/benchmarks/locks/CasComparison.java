package io.tenure.benchmarks.locks;

import io.tenure.benchmarks.locks.ComparedStore.Library;
import io.tenure.benchmarks.locks.DatabaseLock.Client;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Measures Tenure in turns with its peers on Redis and MariaDB, prints a table for each store, and
/// draws a chart. It takes `--stores`, `--warm-up`, `--seconds` and `--rounds`, and `--locks` for
/// the number of other locks that each library holds meanwhile. With `--names=new` every lock has a
/// new name, and `--round-trip-ms` adds a delay.
public final class CasComparison {
  static final int THREADS = 16;

  private enum Column {
    ONE_THREAD("1 thread", 1, 0),
    MANY_THREADS("16 threads", THREADS, 0),
    SHORT_WAIT("Hand-over after 10 ms", 0, 10),
    MEDIUM_WAIT("Hand-over after 150 ms", 0, 150),
    LONG_WAIT("Hand-over after 2 s", 0, 2_050);

    final String title;
    final int threads;

    /// How long a client waits for the lock before the holder releases it. No value is a multiple
    /// of the other libraries' polling interval, because such a wait would measure their best or
    /// worst case.
    final long waitMillis;

    Column(String title, int threads, long waitMillis) {
      this.title = title;
      this.threads = threads;
      this.waitMillis = waitMillis;
    }

    boolean isThroughput() {
      return threads > 0;
    }
  }

  /// The clients of one library, and their figures in each round.
  private static final class Entrant implements AutoCloseable {
    final String title;
    final Client client;
    final Client waiter;
    final Client holder;
    final Map<Column, List<Double>> figures = new EnumMap<>(Column.class);

    /// The holder's locks. Tenure would warn about each lock that became unreachable.
    final List<AutoCloseable> held = new ArrayList<>();

    Entrant(Library library) {
      title = library.title();
      client = library.clients().get();
      waiter = library.clients().get();
      holder = library.holders().get();
    }

    List<Double> figures(Column column) {
      return figures.computeIfAbsent(column, _ -> new ArrayList<>());
    }

    double[] rounds(Column column) {
      return figures(column).stream().mapToDouble(Double::doubleValue).toArray();
    }

    double median(Column column) {
      return Turns.median(rounds(column));
    }

    @Override
    public void close() {
      List.of(client, waiter, holder).forEach(Client::close);
    }
  }

  private final Options options;
  private final ExecutorService threads;
  private final ThroughputChart chart;

  private CasComparison(Options options, ExecutorService threads, ThroughputChart chart) {
    this.options = options;
    this.threads = threads;
    this.chart = chart;
  }

  /// Prints the tables, and writes the chart to `target/throughput.svg`.
  public static void main(String... args) throws Exception {
    print(Options.parse(args));
  }

  static void print(Options options) throws Exception {
    ThroughputChart chart = new ThroughputChart(options.newNames());
    for (String store : options.stores()) {
      System.out.println(
          StolenTime.OF_THIS_MACHINE.measure(store, () -> table(store, options, chart)));
    }
    System.out.println("Chart: " + chart.write());
  }

  /// Measures one store, and adds its throughput to the chart.
  static String table(String name, Options options, ThroughputChart chart) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try (ComparedStore store = ComparedStore.start(name, options.roundTrip())) {
      return new CasComparison(options, threads, chart).measure(store);
    } finally {
      threads.shutdownNow();
    }
  }

  private String measure(ComparedStore store) throws Exception {
    List<Entrant> peers = store.peers().stream().map(Entrant::new).toList();
    Entrant tenure = new Entrant(store.tenure());
    List<Entrant> all = Stream.concat(peers.stream(), Stream.of(tenure)).toList();
    try {
      for (Entrant entrant : all) {
        prepare(entrant);
      }
      for (int round = 0; round < options.rounds(); round++) {
        for (Column column : Column.values()) {
          for (Entrant entrant : all) {
            entrant.figures(column).add(measure(entrant, column));
          }
        }
      }
    } finally {
      all.forEach(Entrant::close);
    }
    String server = store.server().description();
    addToChart(server.replaceFirst(" .*", ""), peers, tenure);
    return format(server, all, tenure, peers);
  }

  /// Acquires the locks that the library holds during the measurement (`--locks`), and warms the
  /// library up.
  private void prepare(Entrant entrant) throws Exception {
    List<Future<AutoCloseable>> acquiring = new ArrayList<>();
    for (int i = 0; i < options.locks(); i++) {
      String name = "held-" + i;
      acquiring.add(threads.submit(() -> entrant.holder.acquire(name)));
    }
    for (Future<AutoCloseable> lock : acquiring) {
      entrant.held.add(lock.get());
    }
    Turns.lockNewNames(entrant.client::cycle, options);
    long begun = System.nanoTime();
    double third = options.warmUpSeconds() / 3;
    do {
      Turns.handOverMillis(threads, entrant.client, entrant.waiter, 2);
    } while (System.nanoTime() - begun < third * 1e9);
    Turns.perSecond(threads, entrant.client, THREADS, third, options.newNames());
    Turns.perSecond(threads, entrant.client, 1, third, options.newNames());
  }

  private double measure(Entrant entrant, Column column) throws Exception {
    return column.isThroughput()
        ? Turns.perSecond(
            threads, entrant.client, column.threads, options.seconds(), options.newNames())
        : Turns.handOverMillis(threads, entrant.client, entrant.waiter, column.waitMillis);
  }

  private void addToChart(String store, List<Entrant> peers, Entrant tenure) {
    for (Entrant peer : peers) {
      for (Column column : List.of(Column.ONE_THREAD, Column.MANY_THREADS)) {
        double[] ratios = Turns.ratios(tenure.rounds(column), peer.rounds(column));
        chart.add(store, peer.title, column.title, Turns.median(ratios));
      }
    }
  }

  private String format(String server, List<Entrant> all, Entrant tenure, List<Entrant> peers) {
    StringBuilder table = new StringBuilder();
    table.append(
        String.format(Locale.ROOT, "%s, %,d other locks held%n%n", server, options.locks()));
    table.append(row("", column -> column.title));
    table.append("|---|" + "--:|".repeat(Column.values().length) + "\n");
    for (Entrant entrant : all) {
      table.append(row(entrant.title, column -> cell(column, entrant.median(column))));
    }
    table.append(
        row(
            "**Tenure ÷ the best peer**",
            column -> Turns.ratio(tenure.rounds(column), best(peers, column).rounds(column))));
    return table.toString();
  }

  private static String cell(Column column, double figure) {
    return column.isThroughput()
        ? String.format(Locale.ROOT, "%,.0f", figure)
        : String.format(Locale.ROOT, "%.1f ms", figure);
  }

  private static String row(String title, Function<Column, String> cell) {
    return Stream.of(Column.values())
        .map(cell)
        .collect(Collectors.joining(" | ", "| " + title + " | ", " |\n"));
  }

  private static Entrant best(List<Entrant> peers, Column column) {
    Comparator<Entrant> byFigure = Comparator.comparingDouble(peer -> peer.median(column));
    return peers.stream().max(column.isThroughput() ? byFigure : byFigure.reversed()).orElseThrow();
  }
}
