package io.tenure.benchmarks.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.testkit.server.NeedsStore;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The number of requests and writes per cycle of acquire and release, by the server's counters. The
 * test fails if it grows; times are only measured, by {@link LockComparison}.
 */
@Tag("release")
class RequestCountsTest {
  /** A round of fixed length would have too few cycles for an average on a busy machine. */
  private static final int CYCLES = 256;

  /** For heartbeats, and for the server's own requests and those of the measurement. */
  private static final double TOLERANCE = 0.5;

  @Test
  @NeedsStore("etcd")
  void anEtcdCycleTakesTwoRequestsAndThreeMoreIfItWaitsForKeysThatItHasNotWatchedYet()
      throws Exception {
    assertThat(concurrentRequests("etcd", 2, 5)).isPositive().isLessThan(1);
  }

  @Test
  void aZooKeeperCycleTakesTwoRequestsAndThreeMoreIfItWaits() throws Exception {
    assertThat(concurrentRequests("zookeeper", 2, 5)).isPositive().isLessThan(1);
  }

  @Test
  @NeedsStore("consul")
  void aConsulCycleTakesTwoRequestsAndTwoMoreIfItWaits() throws Exception {
    assertThat(concurrentRequests("consul", 2, 4)).isPositive().isLessThan(1);
  }

  /**
   * Checks the requests per cycle, and returns them for 32 threads with different names, whose
   * requests are combined.
   */
  private static double concurrentRequests(String store, int uncontended, int contended)
      throws Exception {
    Map<Scenario, Figures> measured = new EnumMap<>(Scenario.class);
    try (BenchmarkStore target = BenchmarkStore.start(store)) {
      for (Scenario scenario : Scenario.values()) {
        try (ImplementationRun run = new ImplementationRun(scenario, target.tenure())) {
          // The first cycles of a client open its session, and on etcd its watches.
          run.runCycles(CYCLES, target.counts());
          measured.put(scenario, run.runCycles(CYCLES, target.counts()));
        }
      }
    }
    double concurrent = measured.remove(Scenario.MANY_NAMES).requests();
    assertThat(measured)
        .allSatisfy(
            (scenario, figures) -> {
              int most = scenario == Scenario.MANY_CLIENTS ? contended : uncontended;
              assertThat(figures.requests()).isBetween(2.0, most + TOLERANCE);
              assertThat(figures.writes()).isBetween(1.5, 2 + TOLERANCE);
            });
    return concurrent;
  }
}
