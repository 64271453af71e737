package io.tenure.internal.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RunReportTest {
  private final RunReport report = new RunReport();

  @Test
  void theSummaryNamesTheOriginOfEachStoreAndTheExcludedOnes() {
    assertThat(report.text()).isEmpty();

    report.excluded("consul");
    assertThat(report.text()).isEqualTo("stores tested: none; left out on purpose: consul");

    report.tested("etcd 3.5.16 (Debian package)");
    report.tested("ZooKeeper 3.9.5 (in this JVM)");
    report.tested("ZooKeeper 3.9.5 (in this JVM)");
    report.excluded("memory");
    report.excluded("consul");
    assertThat(report.text())
        .isEqualTo(
            "stores tested: etcd 3.5.16 (Debian package), ZooKeeper 3.9.5 (in this JVM);"
                + " left out on purpose: consul, memory");
  }

  @Test
  void theSummaryEndsWithOneLineForEachThingThatIsMissing() {
    report.notTested("Consul is not available:\nno mirror answers");
    report.tested("etcd 3.5.16 (Debian package)");

    assertThat(report.text().lines())
        .containsExactly(
            "stores tested: etcd 3.5.16 (Debian package)",
            "not tested: Consul is not available: no mirror answers");
  }
}
