package io.tenure.benchmarks.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.testkit.server.NeedsStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ThroughputComparisonTest {
  @Test
  @Tag("release")
  @NeedsStore("postgresql")
  void postgresIsComparedWithShedLock() throws Exception {
    assertMeasured("postgresql", "ShedLock", "ShedLock");
  }

  @Test
  @Tag("release")
  @NeedsStore("etcd")
  void etcdIsComparedWithJetcdAndNotWithTheBaseline() throws Exception {
    assertMeasured("etcd", "jetcd Lock", "jetcd");
  }

  @Test
  @Tag("release")
  @NeedsStore("kubernetes")
  void kubernetesIsComparedWithPlainLeases() throws Exception {
    assertMeasured("kubernetes", "plain Leases", "plain Leases");
  }

  @Test
  @Tag("release")
  @NeedsStore("sqlite")
  void sqliteIsComparedWithShedLock() throws Exception {
    assertMeasured("sqlite", "ShedLock", "ShedLock");
  }

  @Test
  void theChartShowsTheComparisonsThatTenureLoses() {
    ThroughputChart chart = new ThroughputChart(true);
    chart.add("Redis", "Redisson", "1 thread", 0.5);
    chart.add("Redis", "Redisson", "16 threads", 2);

    assertThat(chart.draw())
        .contains(">0.5</text>", "width='107.5' height='16' fill='#e69f00'")
        .contains(">2.0</text>", "width='430.0' height='16' fill='#0072b2'");
  }

  private static void assertMeasured(String store, String peer, String label) throws Exception {
    Options options = Options.parse("--warm-up=0", "--seconds=0", "--rounds=1", "--names=new");
    ThroughputChart chart = new ThroughputChart(true);

    String rows = ThroughputComparison.rows(store, options, chart);

    assertThat(rows.lines())
        .hasSize(2)
        .allMatch(row -> row.matches(".* \\| (1|16) \\| " + peer + "( \\| [0-9,]+){2} \\| .*"));
    assertThat(chart.draw()).contains(">against " + label + "</text>");
  }
}
