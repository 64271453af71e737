package io.tenure.benchmarks.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.StoreServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The number of requests and writes per cycle of acquire and release, by the server's counters.
/// The test fails if it grows.
@Tag("release")
class RequestCountsTest {
  /// The cycles of all threads together. Each scenario's number of threads divides it.
  private static final int CYCLES = 256;

  /// For heartbeats, and for the server's own requests and those of the measurement.
  private static final double TOLERANCE = 0.5;

  /// The requests of a waiter that reads one turn early. Beside the two of every cycle, it needs
  /// three for its first watch and its read, two to watch again once it is next in line, and one if
  /// it has to repeat the read.
  private static final int WITH_AN_EARLY_READ = 8;

  @Test
  @NeedsStore("etcd")
  void anEtcdCycleTakesTwoRequestsAndAtMostSixMoreIfItWaits() throws Exception {
    assertThat(concurrentRequests("etcd", ServerCounts::etcd, 2, WITH_AN_EARLY_READ))
        .isPositive()
        .isLessThan(1);
  }

  @Test
  void aZooKeeperCycleTakesTwoRequestsAndAtMostSixMoreIfItWaits() throws Exception {
    assertThat(concurrentRequests("zookeeper", ServerCounts::zookeeper, 2, WITH_AN_EARLY_READ))
        .isPositive()
        .isLessThan(1);
  }

  @Test
  @NeedsStore("consul")
  void aConsulCycleTakesTwoRequestsAndTwoMoreIfItWaits() throws Exception {
    assertThat(concurrentRequests("consul", ServerCounts::consul, 2, 4)).isPositive().isLessThan(1);
  }

  /// Checks the requests per cycle, and returns them for 32 threads with different names, whose
  /// requests are combined.
  private static double concurrentRequests(
      String store, Function<StoreServer, ServerCounts> counters, int uncontended, int contended)
      throws Exception {
    Map<Scenario, Figures> measured = new EnumMap<>(Scenario.class);
    try (BenchmarkStore target = BenchmarkStore.start(store, Duration.ZERO)) {
      for (Scenario scenario : Scenario.values()) {
        measured.put(scenario, measure(scenario, target.tenure(), counters.apply(target.server())));
      }
    }
    double concurrent = measured.remove(Scenario.MANY_NAMES).requests();
    assertThat(measured)
        .allSatisfy((scenario, figures) -> {
          int most = scenario == Scenario.MANY_CLIENTS ? contended : uncontended;
          assertThat(figures.requests()).isBetween(2.0, most + TOLERANCE);
          assertThat(figures.writes()).isBetween(1.5, 2 + TOLERANCE);
        });
    return concurrent;
  }

  /// The requests that the server received and its quorum writes, per cycle.
  private record Figures(double requests, double writes) {}

  private static Figures measure(Scenario scenario, LockImplementation lock, ServerCounts server)
      throws Exception {
    List<Locker> clients = new ArrayList<>();
    try {
      for (int i = 0; i < scenario.clients; i++) {
        clients.add(lock.connect().call());
      }
      // The first cycles of a client open its session, and on etcd its watches.
      runCycles(scenario, clients);
      ServerCounts.Counts before = server.read();
      runCycles(scenario, clients);
      ServerCounts.Counts after = server.read();
      return new Figures(
          (double) (after.requests() - before.requests()) / CYCLES,
          (double) (after.writes() - before.writes()) / CYCLES);
    } finally {
      for (Locker client : clients) {
        client.close();
      }
    }
  }

  private static void runCycles(Scenario scenario, List<Locker> clients) throws Exception {
    int cyclesPerThread = CYCLES / (scenario.clients * scenario.threadsPerClient);
    List<Callable<Void>> callers = new ArrayList<>();
    for (Locker client : clients) {
      for (int thread = 0; thread < scenario.threadsPerClient; thread++) {
        String name = scenario.nameFor(thread);
        callers.add(() -> {
          for (int i = 0; i < cyclesPerThread; i++) {
            client.cycle(name);
          }
          return null;
        });
      }
    }
    ExecutorService threads = Executors.newFixedThreadPool(callers.size());
    try {
      for (Future<Void> caller : threads.invokeAll(callers)) {
        caller.get();
      }
    } finally {
      threads.shutdown();
    }
  }
}
