package io.tenure.cli;

import static io.tenure.JobRun.Outcome.FAILED;
import static io.tenure.JobRun.Outcome.GIVEN_UP;
import static io.tenure.JobRun.Outcome.INTERRUPTED;
import static io.tenure.JobRun.Outcome.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.JobRun;
import io.tenure.Operator;
import io.tenure.inmemory.InMemoryBackend;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RunWatchTest {
  private static final Instant DUE = Instant.parse("2027-01-05T02:00:00Z");

  private static JobRun attempt(int number, int startSecond, JobRun.Outcome outcome) {
    Instant started = DUE.plusSeconds(startSecond);
    return new JobRun(DUE, started, Duration.ZERO, "a", number, true, outcome, Optional.empty());
  }

  private static List<String> reportsOf(Instant due, JobRun... seen) {
    List<String> reports = new ArrayList<>();
    try (Operator operator = Operator.create(InMemoryBackend.create(), "default")) {
      List.of(seen).forEach(new RunWatch(operator.jobs(), "reports", due, reports::add)::report);
    }
    return reports;
  }

  @Test
  void anAttemptBetweenTwoReadsIsReportedWithoutDetails() {
    assertThat(reportsOf(DUE, attempt(2, 1, FAILED), attempt(4, 3, SUCCEEDED)))
        .containsExactly("attempt 1 failed", "attempt 2 failed on a after 0ms", "attempt 3 failed");
  }

  @Test
  void anInterruptedAttemptIsRepeatedWithItsNumberAndGivingUpIsNoAttempt() {
    JobRun interrupted = attempt(1, 0, INTERRUPTED);

    assertThat(
            reportsOf(
                DUE, interrupted, interrupted, attempt(1, 5, FAILED), attempt(1, 5, GIVEN_UP)))
        .containsExactly(
            "attempt 1 was interrupted on a after 0ms", "attempt 1 failed on a after 0ms");
  }

  @Test
  void theFailureOfAnotherRunIsNotReported() {
    assertThat(reportsOf(DUE.plusSeconds(1), attempt(3, 0, GIVEN_UP))).isEmpty();
  }
}
