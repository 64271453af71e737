package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.Candidate;
import io.tenure.FencingToken;
import io.tenure.JobDetails;
import io.tenure.JobRun;
import io.tenure.JobStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OverviewTextTest {
  private static final ZonedDateTime NOW = ZonedDateTime.parse("2027-01-05T12:12:00Z");
  private static final Instant TWO = Instant.parse("2027-01-05T02:00:00Z");

  private static Candidate candidate(String id, long token) {
    return new Candidate(id, "host", 1, Map.of(), FencingToken.of(token));
  }

  private record Details(
      JobStatus status,
      JobDetails.State state,
      Optional<Instant> runningSince,
      Optional<JobRun> lastFailure)
      implements JobDetails {}

  private static JobDetails job(
      String name, JobRun.Outcome outcome, Optional<Instant> paused, String... outdated) {
    JobDetails.State state = paused.isPresent() ? JobDetails.State.PAUSED : JobDetails.State.IDLE;
    return new Details(
        status(name, outcome, paused, outdated), state, Optional.empty(), Optional.empty());
  }

  private static JobStatus status(
      String name, JobRun.Outcome outcome, Optional<Instant> paused, String... outdated) {
    JobRun run =
        new JobRun(
            TWO,
            TWO,
            Duration.ofSeconds(252),
            "billing-2",
            3,
            false,
            outcome,
            Optional.of("java.util.concurrent.TimeoutException"));
    return new JobStatus(
        name,
        Optional.of(candidate("billing-2", 2)),
        Optional.of(run),
        Optional.empty(),
        Optional.of(TWO.plus(Duration.ofDays(1))),
        Optional.empty(),
        Optional.empty(),
        paused,
        List.of(outdated));
  }

  private static List<String> lines(Overview overview) {
    return new OverviewText(NOW, Terminal.NONE).lines(overview);
  }

  @Test
  void theOverviewLooksAsInTheGuide() throws IOException {
    Overview overview =
        new Overview(
            List.of(
                job("invoices", JobRun.Outcome.GIVEN_UP, Optional.of(TWO)),
                job("reports", JobRun.Outcome.SUCCEEDED, Optional.empty())),
            List.of(new Overview.Queue("router", List.of(candidate("billing-3", 8812)), 2)),
            List.of(new Overview.Queue("accounts/42", List.of(candidate("billing-1", 8840)), 1)));

    assertThat(Files.readString(Path.of("../docs/guides/operations.md")))
        .contains(String.join("\n", lines(overview)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          RUNNING   | false | running 10h 12m
          RUNNING   | true  | running 10h 12m, paused
          RETRYING  | false | retrying
          RETRYING  | true  | retrying, paused
          PAUSED    | true  | paused
          DISABLED  | true  | disabled, paused
          DISABLED  | false | disabled
          NO_LEADER | false | in 13h 48m
          """)
  void theLastColumnShowsTheState(JobDetails.State state, boolean isPaused, String shown) {
    JobStatus status =
        status("a", JobRun.Outcome.SUCCEEDED, Optional.of(TWO).filter(any -> isPaused));
    JobDetails job = new Details(status, state, Optional.of(TWO), Optional.empty());

    assertThat(lines(new Overview(List.of(job), List.of(), List.of())).get(1))
        .endsWith("  " + shown);
  }

  @Test
  void aFailureStaysVisibleAfterASuccess() {
    JobDetails job =
        new Details(
            status("reports", JobRun.Outcome.SUCCEEDED, Optional.empty()),
            JobDetails.State.IDLE,
            Optional.empty(),
            status("reports", JobRun.Outcome.FAILED, Optional.empty()).lastRun());

    assertThat(lines(new Overview(List.of(job), List.of(), List.of())))
        .contains("reports: last failure 02:00 today, failed in attempt 3: TimeoutException");
  }

  @Test
  void longAndHostileNamesStayTextWithinEightyColumns() {
    String name = "\033[2J" + "long/".repeat(40) + "end";
    Overview overview =
        new Overview(
            List.of(job(name, JobRun.Outcome.GIVEN_UP, Optional.of(TWO), "old-" + name)),
            List.of(),
            List.of(new Overview.Queue(name, List.of(candidate(name, 3596549276000010L)), 0)));

    assertThat(lines(overview))
        .allMatch(line -> line.length() <= 80 && !line.contains("\033"))
        .anyMatch(line -> line.contains("too old to obey"))
        .anyMatch(line -> line.contains("3596549276000010") && line.contains("/end"));
  }

  @Test
  void changesOfLeaderAreListed() {
    Overview before =
        new Overview(
            List.of(),
            List.of(
                new Overview.Queue("a", List.of(candidate("one", 2)), 1),
                new Overview.Queue("b", List.of(candidate("one", 4)), 0)),
            List.of());
    Overview after =
        new Overview(
            List.of(),
            List.of(new Overview.Queue("a", List.of(candidate("two", 6)), 0)),
            List.of());

    assertThat(after.changesSince(before))
        .containsExactly("a: two leads after one", "b: nobody leads");
    assertThat(after.changesSince(after)).isEmpty();
  }
}
