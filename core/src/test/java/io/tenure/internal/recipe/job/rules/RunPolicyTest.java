package io.tenure.internal.recipe.job.rules;

import static io.tenure.internal.recipe.job.rules.Notation.at;
import static io.tenure.internal.recipe.job.rules.Notation.schedule;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RunPolicyTest {
  @Test
  void aDeadlineNeedsFixedTimes() {
    RunPolicy punctual = new RunPolicy(3, Optional.empty(), Optional.of(Duration.ofMinutes(5)));

    assertThat(RunPolicy.DEFAULT.check(schedule("delay 10"), at(1))).isEqualTo(at(11));
    assertThat(punctual.check(schedule("every 10"), at(1))).isEqualTo(at(10));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> punctual.check(schedule("delay 10"), at(1)))
        .withMessageContaining("startWithin");
  }
}
