package io.tenure.benchmarks.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.testkit.server.NeedsStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("release")
class CasComparisonTest {
  @Test
  @NeedsStore("redis")
  void everyLockOnRedisGetsItsFigures() throws Exception {
    assertMeasured("redis", "Redisson RLock", "Redisson RFencedLock", "Tenure");
  }

  @Test
  @NeedsStore("mariadb")
  void everyLockOnMariaDbGetsItsFigures() throws Exception {
    assertMeasured("mariadb", "ShedLock", "Tenure");
  }

  private static void assertMeasured(String store, String... libraries) throws Exception {
    Options options =
        Options.parse(
            "--warm-up=0",
            "--seconds=0",
            "--rounds=1",
            "--locks=20",
            "--names=new",
            "--round-trip-ms=1");
    ThroughputChart chart = new ThroughputChart(true);

    String table = CasComparison.table(store, options, chart);

    for (String library : libraries) {
      assertThat(table).containsPattern("\\| " + library + "( \\| [0-9,]+){2}( \\| [0-9.]+ ms){3}");
    }
    assertThat(chart.draw()).contains(">against " + libraries[0] + "</text>");
  }
}
