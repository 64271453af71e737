package io.tenure.internal.recipe.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.JobEvent;
import io.tenure.JobRun;
import io.tenure.Schedule;
import io.tenure.SingletonTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The time limit of an attempt that follows a failed one.
class RetryLimitTest extends KeysFixture {
  private static final Schedule AT_NOON = minutes(0);

  /// After how many hours each attempt that hangs was interrupted.
  private final List<Long> limits = new ArrayList<>();

  private final SingletonTask.DueWork endless =
      (_, _) -> {
        long beganNanos = turns.time.read();
        try {
          turns.sleep(Duration.ofDays(30));
        } finally {
          limits.add(Duration.ofNanos(turns.time.read() - beganNanos).toHours());
        }
      };

  private void passHours(int hours) {
    turns.pass(HOUR.multipliedBy(hours));
  }

  @Test
  void eachRetryGetsTwiceTheTimeAndTheNextRunBeginsAnew() {
    work = endless;
    replica("a", minutes(0, 60));

    passHours(8 * 24 + 1);

    assertThat(limits).containsExactly(24L, 48L, 96L, 24L);
    assertThat(events(JobEvent.RunOverran.class))
        .as("warnings about the first run, whose next due time is an hour later")
        .filteredOn(overran -> overran.due().equals(NOON))
        .extracting(overran -> overran.running().toHours())
        .containsExactly(1L, 1L, 1L);
  }

  @Test
  void aQuickFailureLeavesTheRetryADay() {
    work = FAIL;
    replica("a", AT_NOON);
    passUntil(NOON);
    work = endless;

    passHours(25);

    assertThat(limits).containsExactly(24L);
  }

  @Test
  void anotherReplicaKnowsHowLongAStuckAttemptTook() throws InterruptedException {
    work = hang(HOUR.multipliedBy(25));
    replica("a", AT_NOON);
    replica("b", AT_NOON);
    passUntil(NOON);
    work = take(HOUR.multipliedBy(30));

    passHours(55);

    assertThat(lastRun())
        .extracting(JobRun::replica, JobRun::attempt, JobRun::outcome)
        .containsExactly("b", 2, JobRun.Outcome.SUCCEEDED);
  }

  @Test
  void aRetryThatADeploymentInterruptsKeepsItsTime() {
    work = endless;
    CoordinationClient first = replica("a", AT_NOON);
    replica("b", AT_NOON);
    passHours(26);

    first.close();
    passHours(49);

    assertThat(limits).containsExactly(24L, 1L, 48L);
  }

  @Test
  void theRetryOfAKeyGetsTwiceTheTimeOfAnAttemptThatHasThrown() {
    table.put("acme", AT_NOON);
    works.put(
        "acme",
        (lease, due) -> {
          works.put("acme", endless);
          turns.sleep(HOUR.multipliedBy(13));
          FAIL.run(lease, due);
        });
    keyed("a");

    passHours(13 + 27);

    assertThat(limits).containsExactly(26L);
  }

  @Test
  void aChosenLimitStays() {
    settings = job -> job.timeLimit(HOUR.multipliedBy(13));
    work = endless;
    replica("a", AT_NOON);

    passHours(40);

    assertThat(limits).containsExactly(13L, 13L, 13L);
  }
}
