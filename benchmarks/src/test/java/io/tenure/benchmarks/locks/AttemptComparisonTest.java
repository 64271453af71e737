package io.tenure.benchmarks.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.testkit.server.NeedsStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("release")
class AttemptComparisonTest {
  @Test
  @NeedsStore("postgresql")
  void competingAttemptsOnPostgresAreComparedWithShedLock() throws Exception {
    Options options = Options.parse("--warm-up=0", "--seconds=0", "--rounds=1");

    assertThat(AttemptComparison.row("postgresql", options))
        .matches("\\| PostgreSQL .* \\| ShedLock( \\| [0-9,]+){2} \\| .*");
  }
}
