package io.tenure.benchmarks.locks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

class RowTest {
  private static final LockImplementation LIMIT = lock(LockImplementation.LIMIT);
  private static final LockImplementation TENURE = lock(LockImplementation.TENURE);

  private static LockImplementation lock(String name) {
    return new LockImplementation(
        name,
        () -> {
          throw new UnsupportedOperationException("nothing is measured here");
        });
  }

  @Test
  void hasTheMedianOfEachLockAndADashForThoseThatTookNoPart() {
    Row row =
        new Row(
            Scenario.ONE_THREAD, Map.of(TENURE, List.of(round(900), round(1_000), round(1_200))));

    assertThat(Row.header(List.of(LIMIT, TENURE)))
        .isEqualTo("| | create + delete | Tenure |\n|---|--:|--:|\n");
    assertThat(row.line(List.of(LIMIT, TENURE)))
        .isEqualTo("| 1 thread, 1 name | – | 1,000 (270 µs) |\n");
    assertThat(row.spread()).isCloseTo(0.2, Offset.offset(1e-9));
  }

  private static Figures round(double perSecond) {
    return new Figures(perSecond, 270, 2, 2);
  }
}
