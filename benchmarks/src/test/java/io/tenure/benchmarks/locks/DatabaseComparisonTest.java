package io.tenure.benchmarks.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.testkit.server.NeedsStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NeedsStore("postgresql")
@Tag("release")
class DatabaseComparisonTest {
  @Test
  void everyLockExcludesAndGetsItsFigures() throws Exception {
    assertThat(
            DatabaseComparison.table(
                    Options.parse(
                        "--warm-up=0",
                        "--seconds=0",
                        "--rounds=1",
                        "--names=new",
                        "--round-trip-ms=1"))
                .lines())
        .filteredOn(line -> line.matches("\\| .+( \\| [0-9,.]+){4} \\|"))
        .hasSameSizeAs(DatabaseLock.values());
  }
}
