package io.tenure.benchmarks.locks;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/// Measures the throughput of eight clients with unrelated locks, which cannot combine their
/// requests as the threads of one client do. It takes the options of [ThroughputComparison].
public final class ClientsComparison {
  private static final int CLIENTS = 8;

  static final Table TABLE =
      new Table(
          "| Store | Other library | Its rate | Tenure's rate | Ratio |",
          "|---|---|--:|--:|--:|",
          (store, options) -> List.of(row(store, options)));

  private ClientsComparison() {}

  /// The clients of one library, with a thread for each.
  private static final class Fleet implements Locker {
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final List<Locker> clients = new ArrayList<>();
    private final AtomicInteger assigned = new AtomicInteger();

    @SuppressWarnings("ThreadLocalUsage") // The threads end with the fleet.
    private final ThreadLocal<Locker> own =
        ThreadLocal.withInitial(() -> clients.get(assigned.getAndIncrement()));

    void connect(LockImplementation library, Options options) throws Exception {
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(library.connect().call());
        Turns.lockNewNames(clients.getLast()::cycle, options);
      }
    }

    double perSecond(double seconds, boolean newNames) throws Exception {
      return Turns.perSecond(threads, this, CLIENTS, seconds, newNames);
    }

    @Override
    public void cycle(String name) throws Exception {
      own.get().cycle(name);
    }

    @Override
    public boolean tryCycle(String name) throws Exception {
      return own.get().tryCycle(name);
    }

    @Override
    public void close() throws Exception {
      threads.shutdownNow();
      for (Locker client : clients) {
        client.close();
      }
    }
  }

  /// Prints the table.
  public static void main(String... args) throws Exception {
    TABLE.print(Options.parse(args));
    // The clients of some stores leave non-daemon threads behind.
    System.exit(0);
  }

  private static String row(String store, Options options) throws Exception {
    try (Rivals rivals = Rivals.start(store, options.roundTrip());
        Fleet tenure = new Fleet();
        Fleet peer = new Fleet()) {
      tenure.connect(rivals.tenure(), options);
      peer.connect(rivals.peer(), options);
      return rivals.compare(
          options,
          seconds -> tenure.perSecond(seconds, options.newNames()),
          seconds -> peer.perSecond(seconds, options.newNames()));
    }
  }
}
