package io.tenure.internal.recipe.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.JobEvent;
import io.tenure.JobRun;
import io.tenure.JobRun.Outcome;
import io.tenure.Schedule;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What operators see of a job's runs. */
class RunJournalTest extends JobFixture {
  @Test
  void aRunIsStoredAndAnnounced() throws InterruptedException {
    work = take(MINUTE);
    replica("a");
    passUntil(NOON);
    assertThat(status().running()).contains(NOON);

    passUntil(at(1));

    JobRun run = new JobRun(NOON, NOON, MINUTE, "a", 1, false, Outcome.SUCCEEDED, Optional.empty());
    assertThat(lastRun()).isEqualTo(run);
    assertThat(status().running()).isEmpty();
    assertThat(status().lastSuccess()).contains(at(1));
    assertThat(status().nextDue()).contains(at(60));
    assertThat(events(JobEvent.class))
        .containsExactly(
            new JobEvent.Planned(JOB, Optional.empty(), Optional.of(NOON), false),
            new JobEvent.RunEnded(JOB, run),
            new JobEvent.Planned(JOB, Optional.of(at(1)), Optional.of(at(60)), false));
  }

  @Test
  void aFailedRunIsNotTheLastSuccess() throws InterruptedException {
    replica("a");
    passUntil(at(1));
    work = FAIL;

    passUntil(at(61));
    assertThat(lastRun().outcome()).isEqualTo(Outcome.FAILED);
    assertThat(status().lastSuccess()).contains(NOON);

    passUntil(at(90));
    assertThat(lastRun().outcome()).isEqualTo(Outcome.GIVEN_UP);
    assertThat(status().lastSuccess()).contains(NOON);
    assertThat(cell("runs:").orElseThrow()).doesNotContain("secret");
  }

  @Test
  void aNewLeaderKeepsTheLastRunAndTheLastSuccess() throws InterruptedException {
    CoordinationClient first = replica("a");
    passUntil(at(1));
    first.close();

    replica("b", Schedule.every(HOUR.multipliedBy(2)));

    assertThat(status().nextDue()).contains(at(120));
    assertThat(status().lastSuccess()).contains(NOON);
    assertThat(lastRun().replica()).isEqualTo("a");
  }

  @Test
  void scheduledRunsAreLoggedAtInfoOnceAMinuteAndManualRunsAlways() throws InterruptedException {
    replica("a", Schedule.every(Duration.ofSeconds(10)));

    passUntil(NOON.plusSeconds(25));
    jobs.runNow(JOB);
    turns.settle();

    assertThat(starts).hasSize(9);
    assertThat(log("INFO", "succeeded"))
        .satisfiesExactly(
            line -> assertThat(line).contains("the run for 2027-01-05T11:59:10Z"),
            line -> assertThat(line).endsWith("(5 earlier runs are logged at DEBUG)"),
            line -> assertThat(line).contains("the manual run", "(1 earlier"));
  }

  @Test
  void aJobRunsAndWarnsOnceIfItsRunsCannotBeStored() throws InterruptedException {
    store.isUnwritable = key -> key.contains("runs");
    replica("a");

    passUntil(at(61));

    assertThat(starts).containsExactly(NOON, at(60));
    assertThat(log("WARN", "may not see its last run", "the disk is full")).hasSize(1);
    store.isUnwritable = key -> false;
    passUntil(at(120));
    assertThat(lastRun().due()).isEqualTo(at(120));
  }

  @Test
  void foreignCellsAreLeftAlone() throws InterruptedException {
    List<String> prefixes = List.of("runs:", "commands:", "upcoming:");
    prefixes.forEach(prefix -> put(prefix, "mine"));
    CoordinationClient leader = replica("a");

    passUntil(at(1));
    leader.close();
    jobs.remove(JOB);

    assertThat(starts).containsExactly(NOON);
    assertThat(prefixes).allSatisfy(prefix -> assertThat(cell(prefix)).contains("mine"));
  }
}
