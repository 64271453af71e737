package io.tenure.benchmarks.locks;

import io.tenure.benchmarks.locks.BusyStore.Library;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// The clients of several libraries, which take turns on one server.
final class Competitors implements AutoCloseable {

  private final SlowLink link;
  private final ExecutorService pool = Executors.newCachedThreadPool();
  private final Map<Library, List<WaitingLocks>> clients = new LinkedHashMap<>();

  /// What the clients of one library do in their turn.
  interface Turn<R> {
    R take(int round, ExecutorService pool, List<WaitingLocks> clients) throws Exception;
  }

  Competitors(List<Library> libraries, SlowLink link) {
    this.link = link;
    libraries.forEach(library -> clients.put(library, new ArrayList<>()));
  }

  /// Opens clients until each library has the given number.
  void growTo(int count) throws Exception {
    for (Map.Entry<Library, List<WaitingLocks>> library : clients.entrySet()) {
      while (library.getValue().size() < count) {
        WaitingLocks client = library.getKey().connector().connect(link);
        library.getValue().add(client);
        client.acquirer().acquire("first").close();
      }
    }
  }

  /// Returns the clients of all libraries.
  List<WaitingLocks> allClients() {
    return clients.values().stream().flatMap(List::stream).toList();
  }

  /// Lets the libraries take turns for some time, and prints how busy the JIT compiler still is.
  void warmUp(String store, double seconds, Turn<?> turn) throws Exception {
    CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
    long begun = System.nanoTime();
    double busy = 1;
    while (System.nanoTime() - begun < seconds * 1e9) {
      long compiledMillis = compiler.getTotalCompilationTime();
      long sinceNanos = System.nanoTime();
      takeTurns(1, turn);
      busy =
          (compiler.getTotalCompilationTime() - compiledMillis)
              * 1e6
              / (System.nanoTime() - sinceNanos);
    }
    System.err.printf(
        Locale.ROOT,
        "%s: after a warm-up of %.0f s, the JIT compiler worked for %.0f %% of the time%n",
        store,
        (System.nanoTime() - begun) / 1e9,
        busy * 100);
  }

  /// Returns the result of each round, for each library in the order of the constructor.
  <R> Map<Library, List<R>> takeTurns(int rounds, Turn<R> turn) throws Exception {
    Map<Library, List<R>> results = new LinkedHashMap<>();
    for (int round = 0; round < rounds; round++) {
      for (Map.Entry<Library, List<WaitingLocks>> library : clients.entrySet()) {
        results
            .computeIfAbsent(library.getKey(), _ -> new ArrayList<>())
            .add(turn.take(round, pool, library.getValue()));
      }
    }
    return results;
  }

  @Override
  public void close() throws Exception {
    pool.shutdownNow();
    for (WaitingLocks client : allClients()) {
      client.stop().close();
    }
  }
}
