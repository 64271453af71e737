package io.tenure.internal.recipe.job.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.JobRun;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StatusRecordTest {
  private static final Instant DUE = Instant.parse("2027-01-05T12:00:00Z");
  private static final Duration TOOK = Duration.ofHours(20);

  private final StatusRecord afterManualFailure =
      StatusRecord.NONE.after(
          new JobRun(DUE, DUE, TOOK, "a", 1, true, JobRun.Outcome.FAILED, Optional.empty()));

  @Test
  void aRetryFollowsOnlyTheFailureOfItsOwnRun() {
    assertThat(afterManualFailure.failedAfter(new OpenRun(DUE, 2, true))).isEqualTo(TOOK);
    assertThat(afterManualFailure.failedAfter(new OpenRun(DUE, 2, false))).isZero();
    assertThat(afterManualFailure.failedAfter(new OpenRun(DUE.plusSeconds(1), 2, true))).isZero();
  }

  @Test
  void anotherManualRunForTheSameDueTimeFollowsNoFailure() {
    assertThat(afterManualFailure.failedAfter(new OpenRun(DUE, 1, true))).isZero();
  }
}
