package io.tenure.internal.recipe.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.Jobs;
import io.tenure.OutcomeUnknownException;
import io.tenure.Schedule;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A pause ends when the operator resumes the job, however late the leader learns of that. */
class EndOfPauseTest extends KeysFixture {
  enum Paused {
    SINGLE_JOB,
    ALL_KEYS,
    ONE_KEY
  }

  private Schedule schedule = HOURLY;

  /** Starts the job, and pauses it before noon. Returns the view through which it was paused. */
  private Jobs pause(Paused paused) throws InterruptedException {
    if (paused == Paused.SINGLE_JOB) {
      client("one").jobs().named(JOB).scheduleFrom(() -> schedule, (lease, due) -> starts.add(due));
      turns.pass(RENEWAL.plusSeconds(1));
    } else {
      function = () -> Map.of("a", schedule);
      works.put("a", (lease, due) -> starts.add(due));
      keyed("one");
    }
    Jobs view = paused == Paused.ONE_KEY ? jobs.forKey("a") : jobs;
    view.pause(JOB);
    turns.settle();
    return view;
  }

  private void resumeWithoutWaking(Jobs view) {
    store.losesWakes = true;
    assertThatThrownBy(() -> view.resume(JOB)).isInstanceOf(OutcomeUnknownException.class);
    store.losesWakes = false;
  }

  @ParameterizedTest
  @EnumSource
  void aLeaderThatLearnsLateRunsTheTimeAfterThePause(Paused paused) throws Exception {
    Jobs view = pause(paused);
    passUntil(at(55));

    resumeWithoutWaking(view);
    store.isDown = true;
    passUntil(at(90));
    store.isDown = false;
    view.resume(JOB);
    passUntil(at(119));

    assertThat(starts).containsExactly(at(60));
  }

  @ParameterizedTest
  @EnumSource
  void aLeaderThatIsNeverWokenIsAtMostOneTtlLate(Paused paused) throws Exception {
    Jobs view = pause(paused);
    passUntil(at(55));

    resumeWithoutWaking(view);
    passUntil(at(60).plus(JobStore.TTL));

    assertThat(starts).containsExactly(at(60));
  }

  @ParameterizedTest
  @EnumSource
  void aChangeOfTheScheduleDoesNotProlongThePause(Paused paused) throws Exception {
    schedule = minutes(0, 3, 500);
    Jobs view = pause(paused);
    passUntil(at(2));

    resumeWithoutWaking(view);
    passUntil(at(4));
    schedule = minutes(0, 3, 600);
    passUntil(at(30));

    assertThat(starts).containsExactly(at(3));
  }

  @ParameterizedTest
  @EnumSource
  void anOperatorsSlowClockDoesNotShortenThePause(Paused paused) throws Exception {
    Jobs view = pause(paused);
    passUntil(at(90));

    origin = origin.minus(HOUR);
    view.resume(JOB);
    origin = origin.plus(HOUR);
    passUntil(at(120));

    assertThat(starts).containsExactly(at(120));
  }

  @ParameterizedTest
  @EnumSource
  void aLeadersClockThatWasAheadDoesNotProlongThePause(Paused paused) throws Exception {
    Jobs view = pause(paused);
    origin = origin.plus(HOUR);
    passUntil(at(90));

    origin = origin.minus(HOUR);
    view.resume(JOB);
    passUntil(at(60));

    assertThat(starts).containsExactly(at(60));
  }

  @ParameterizedTest
  @EnumSource
  void aFrequentJobReadsRarelyAndWritesNothingInAPause(Paused paused) throws Exception {
    schedule = Schedule.every(Duration.ofSeconds(1));
    pause(paused);
    passUntil(at(5));
    var cells = Map.copyOf(store.cells);
    store.requests = 0;

    turns.pass(JobStore.TTL.multipliedBy(3));

    // With all keys paused, each answer of the function causes a read.
    assertThat(store.requests).isLessThanOrEqualTo(paused == Paused.ALL_KEYS ? 30 : 2 * 3);
    assertThat(store.cells).isEqualTo(cells);
  }
}
