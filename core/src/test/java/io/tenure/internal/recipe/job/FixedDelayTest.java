package io.tenure.internal.recipe.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.CoordinationClient;
import io.tenure.CoordinationEvent;
import io.tenure.Schedule;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FixedDelayTest extends JobFixture {
  private static final Schedule DELAY = Schedule.fixedDelay(MINUTE.multipliedBy(20));

  @Test
  void theDelayCountsFromTheEndOfTheLastRunInAnyReplica() {
    passUntil(NOON);
    work = take(MINUTE.multipliedBy(45));
    CoordinationClient first = replica("a", DELAY);
    passUntil(at(50));
    first.close();
    work = SUCCEED;

    replica("b", DELAY);
    passUntil(at(85));

    assertThat(starts).containsExactly(NOON, at(65), at(85));
  }

  @Test
  void nothingIsMissedDuringAnOutage() {
    passUntil(NOON);
    replica("a", DELAY).close();
    passUntil(at(205));

    replica("b", DELAY);
    passUntil(at(225));

    assertThat(starts).containsExactly(NOON, at(20), at(225));
    assertThat(events(CoordinationEvent.RunsMissed.class)).isEmpty();
  }

  @Test
  void theDelayFollowsARunThatWasGivenUp() {
    passUntil(NOON);
    work = FAIL;
    replica("a", DELAY);

    passUntil(at(30));

    assertThat(starts).containsExactly(NOON, NOON, NOON, at(30));
  }

  @Test
  void aChangedDelayCountsFromTheSameEnd() {
    passUntil(NOON);
    replica("a", DELAY).close();
    passUntil(at(10));

    replica("b", Schedule.fixedDelay(MINUTE.multipliedBy(15)));
    passUntil(at(15));

    assertThat(starts).containsExactly(NOON, at(15));
  }

  @Test
  void onlyAPauseThatOutlastsTheDelayShiftsIt() throws InterruptedException {
    passUntil(NOON);
    replica("a", DELAY);
    passUntil(at(5));
    Instant manual = jobs.runNow(JOB);
    jobs.pause(JOB);
    passUntil(at(10));
    jobs.resume(JOB);
    passUntil(at(25));

    jobs.pause(JOB);
    passUntil(at(50));
    jobs.resume(JOB);
    passUntil(at(70));

    assertThat(starts).containsExactly(NOON, manual, at(20), at(70));
  }

  @ParameterizedTest
  @CsvSource({"PT0.999S", "PT-1S", "PT876001H"})
  void aDelayOutOfRangeIsRefused(Duration delay) {
    assertThatThrownBy(() -> Schedule.fixedDelay(delay))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageEndingWith("but is " + delay);
  }
}
