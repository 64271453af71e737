package io.tenure.internal.recipe.job.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.JobRun;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndingTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # outcome   | called | refused | attempts | ending
          SUCCEEDED   | true   | false   | 1        | FINISHED
          FAILED      | true   | false   | 2        | COUNTED
          FAILED      | true   | true    | 2        | NOT_COUNTED
          FAILED      | true   | true    | 1        | COUNTED
          INTERRUPTED | true   | false   | 2        | NOT_COUNTED
          INTERRUPTED | true   | false   | 1        | COUNTED
          INTERRUPTED | false  | false   | 1        | NOT_COUNTED
          """)
  void anAttemptCountsUnlessItIsExcusedAndMayBeRepeated(
      JobRun.Outcome outcome,
      boolean wasCalled,
      boolean wasRefused,
      int attempts,
      Ending expected) {
    assertThat(Ending.of(outcome, wasCalled, wasRefused, attempts)).isEqualTo(expected);
  }
}
