package io.tenure.internal.recipe.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.tenure.CoordinationClient;
import io.tenure.CoordinationEvent.TaskFailed;
import io.tenure.CoordinationEvent.TaskReturned;
import io.tenure.CoordinationEvent.TaskStuck;
import io.tenure.LeaderLatch;
import io.tenure.Lease;
import io.tenure.SingletonTask;
import io.tenure.internal.concurrent.Lane;
import io.tenure.internal.recipe.election.QueuedLatch;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A task in steps, with a time limit of a minute and the default drain time of ten seconds.
class StepsTest extends TaskFixture {
  private final CoordinationClient client = client("one");
  private final LeaderLatch latch = client.leaderLatch("outbox");
  private final List<Lease> leases = new ArrayList<>();
  private final List<Long> begunAtMillis = new ArrayList<>();
  private final List<String> log = new ArrayList<>();
  private final CompletableFuture<Void> isLaneBusy = new CompletableFuture<>();
  private SingletonTask task;

  private enum End {
    RESIGN,
    CLOSE_LATCH,
    CLOSE_TASK,
    CLOSE_CLIENT
  }

  private void start(SingletonTask.Step step) {
    task = SingletonTask.startSteps(latch, MINUTE, lease -> record(lease, step));
    turns.settle();
  }

  private Duration record(Lease lease, SingletonTask.Step step) throws Exception {
    leases.add(lease);
    begunAtMillis.add(millis());
    return step.run(lease);
  }

  private void startStandby() {
    SingletonTask.startSteps(
        client("two").leaderLatch("outbox"),
        MINUTE,
        _ -> {
          log.add("successor at " + millis());
          return DAY;
        });
  }

  private Duration take(Duration length) throws InterruptedException {
    try {
      turns.sleep(length);
    } catch (InterruptedException e) {
      log.add("interrupted at " + millis());
      throw e;
    }
    log.add("finished at " + millis());
    return Duration.ZERO;
  }

  private void end(End how) {
    switch (how) {
      case RESIGN -> latch.resignAsync();
      case CLOSE_LATCH -> latch.close();
      case CLOSE_TASK -> task.close();
      case CLOSE_CLIENT -> client.close();
    }
  }

  private void assertNoComplaint() {
    assertThat(events(TaskFailed.class)).isEmpty();
    assertThat(events(TaskReturned.class)).isEmpty();
  }

  @Test
  void eachStepReturnsThePauseBeforeTheNextAndCostsNoRequest() {
    List<Duration> pauses =
        List.of(
            SECOND,
            Duration.ZERO,
            SECOND.negated(),
            MINUTE.multipliedBy(2),
            ChronoUnit.FOREVER.getDuration());
    start(_ -> pauses.get(leases.size() - 1));
    turns.pass(DAY);

    assertThat(begunAtMillis).containsExactly(0L, 1_000L, 1_000L, 1_000L, 121_000L);
    assertThat(leases).containsOnly(latch.lease().orElseThrow());
    assertThat(store.queueRequests).isZero();
    assertNoComplaint();
  }

  @Test
  void aStepLeavesNoTimerBehind() {
    start(_ -> SECOND);
    turns.pass(SECOND.multipliedBy(5));
    int timers = turns.time.timers();

    turns.pass(SECOND.multipliedBy(30));

    assertThat(turns.time.timers()).isLessThanOrEqualTo(timers);
  }

  @Test
  void aStepBeginsWithoutTheInterruptFlagOfTheLastOne() {
    start(_ -> {
      log.add("flag " + Thread.currentThread().isInterrupted());
      Thread.currentThread().interrupt();
      return SECOND;
    });
    turns.pass(SECOND);

    assertThat(log).containsExactly("flag false", "flag false");
  }

  @Test
  void nullIsAFailure() {
    start(_ -> null);

    assertThat(events(TaskFailed.class).getFirst().cause()).hasMessageContaining("Duration.ZERO");
  }

  @Test
  void theTimeLimitMustBePositive() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SingletonTask.startSteps(latch, Duration.ZERO, _ -> DAY))
        .withMessage("a time limit must be positive, but is PT0S");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SingletonTask.startShardSteps(latch, 2, SECOND.negated(), (_, _) -> DAY));
    assertThat(client.latches()).isEmpty();
  }

  @Test
  void aStepOverItsLimitIsInterruptedReportedOnceAndReplaced() {
    start(_ -> take(DAY));
    startStandby();
    turns.pass(MINUTE.multipliedBy(2));

    assertThat(log).containsExactly("interrupted at 60000", "successor at 60000");
    assertThat(events(TaskFailed.class)).hasSize(1);
    assertThat(events(TaskFailed.class).getFirst().cause())
        .isInstanceOf(TimeoutException.class)
        .hasStackTraceContaining("StepsTest.take");
  }

  @Test
  void itEndsItsTermEvenIfItReturnsNormally() {
    start(_ -> {
      turns.hang(MINUTE.plus(SECOND));
      return Duration.ZERO;
    });
    turns.pass(MINUTE.multipliedBy(2));

    assertThat(leases).hasSize(2).doesNotHaveDuplicates();
    assertThat(events(TaskFailed.class)).hasSize(1);
    assertThat(events(TaskReturned.class)).isEmpty();
  }

  @Test
  void aStepThatIgnoresItsInterruptIsReplacedAfterTwoDrainTimes() {
    start(_ -> {
      turns.hang(TTL);
      return DAY;
    });
    startStandby();
    turns.pass(MINUTE.multipliedBy(2));

    assertThat(log).containsExactly("successor at 80000");
    assertThat(events(TaskStuck.class)).hasSize(1);
  }

  @Test
  void theLimitOfAStepThatHasLostItsLeaseReportsNothing() {
    start(_ -> {
      turns.hang(MINUTE.multipliedBy(2));
      return DAY;
    });
    startStandby();
    store.endSessionAt(0);
    turns.pass(MINUTE.multipliedBy(3));

    assertNoComplaint();
  }

  @ParameterizedTest
  @EnumSource
  void aHandoverLetsTheStepFinishAndStartsNoOther(End how) {
    start(_ -> take(Duration.ofSeconds(4)));
    startStandby();
    end(how);
    turns.pass(MINUTE);

    assertThat(log).containsExactly("finished at 4000", "successor at 4000");
    assertNoComplaint();
  }

  @ParameterizedTest
  @EnumSource
  void itInterruptsALongStepAfterHalfOfTheDrainTime(End how) {
    start(_ -> take(DAY));
    startStandby();
    end(how);
    turns.pass(MINUTE);

    assertThat(log).containsExactly("interrupted at 5000", "successor at 5000");
    assertNoComplaint();
  }

  @ParameterizedTest
  @EnumSource
  void itEndsAPauseAtOnce(End how) {
    start(_ -> DAY);
    startStandby();
    end(how);
    turns.pass(MINUTE);

    assertThat(log).containsExactly("successor at 0");
    assertThat(leases).hasSize(1);
    assertNoComplaint();
  }

  @Test
  void aLossInterruptsTheStepAtOnce() {
    start(_ -> take(DAY));
    store.endSessionAt(0);
    turns.settle();

    assertThat(log).containsExactly("interrupted at 0");
  }

  @ParameterizedTest
  @EnumSource
  void aStepThatEndsItsOwnTermIsTheLastEvenWhileTheLaneIsBusy(End how) {
    task = SingletonTask.startSteps(latch, MINUTE, lease -> record(lease, _ -> endInStep(how)));
    startStandby();

    runBesideABusyLane();

    assertThat(leases).hasSize(1);
    assertNoComplaint();
  }

  @Test
  void soIsAStepThatClosesItsShards() {
    task =
        SingletonTask.startShardSteps(
            latch, 1, MINUTE, (lease, _) -> record(lease, _ -> endInStep(End.CLOSE_TASK)));

    runBesideABusyLane();

    assertThat(leases).hasSize(1);
    assertNoComplaint();
  }

  @Test
  void aBusyLaneOnlyDelaysTheNextStep() {
    start(_ -> {
      turns.await(isLaneBusy);
      return leases.size() == 1 ? Duration.ZERO : DAY;
    });

    runBesideABusyLane();

    assertThat(begunAtMillis).containsExactly(0L, 0L);
    assertNoComplaint();
  }

  private Duration endInStep(End how) throws Exception {
    turns.await(isLaneBusy);
    if (leases.size() == 1) {
      end(how);
    }
    return leases.size() == 1 ? Duration.ZERO : DAY;
  }

  /// The step's thread gets a turn before the lane's first task, and another after that task.
  private void runBesideABusyLane() {
    turns.settle();
    Lane lane = ((QueuedLatch) latch).context().lane;
    lane.execute(() -> {
      isLaneBusy.complete(null);
      turns.pass(Duration.ZERO);
      turns.pass(Duration.ZERO);
      lane.execute(() -> turns.pass(Duration.ZERO));
    });
    turns.pass(MINUTE);
  }

  @Test
  void aStepThatClosesItsClientHasBegunTheShutdownWhenThatCallReturns() {
    start(_ -> {
      client.close();
      log.add(client.health().status().name());
      return DAY;
    });

    assertThat(log).containsExactly("CLOSED");
  }

  @Test
  void aStepThatThrowsJustAfterItsLimitIsNotReportedTwice() {
    start(_ -> {
      if (leases.size() > 1) {
        return DAY;
      }
      turns.await(isLaneBusy);
      throw new IOException("too late");
    });
    // The lane has decided that the step is late, and is held up while it reads the step's stack.
    turns.onStackTrace =
        () -> {
          turns.onStackTrace = () -> {};
          isLaneBusy.complete(null);
          turns.settle();
        };
    turns.pass(MINUTE);

    assertThat(events(TaskFailed.class)).hasSize(1);
  }

  @Test
  void aGoodStepDoesNotResetTheBackoff() {
    start(_ -> failEveryOtherStep(new IOException("the receiver is down"), Duration.ZERO));
    turns.pass(MINUTE);

    assertThat(leases.stream().distinct()).hasSizeBetween(20, 30);
    assertThat(problems(client)).singleElement().asString().contains("times in a row");
  }

  @Test
  void norDoesItEarnARefusedTokenAnotherTerm() {
    start(_ -> failEveryOtherStep(new FailingTaskTest.RefusedException(), Duration.ZERO));
    turns.pass(MINUTE);

    assertThat(leases.stream().distinct()).hasSize(2);
  }

  @Test
  void failuresThatAreMoreThanTwoTtlsApartAreNoStreak() {
    Duration apart = TTL.multipliedBy(2).plus(MINUTE);
    start(_ -> failEveryOtherStep(new IOException("a rare failure"), apart));
    turns.pass(apart.multipliedBy(5).plus(SECOND));

    assertThat(events(TaskFailed.class)).hasSize(5);
    assertThat(problems(client)).isEmpty();
  }

  private Duration failEveryOtherStep(Exception failure, Duration pause) throws Exception {
    if (leases.size() % 2 == 0) {
      throw failure;
    }
    return pause;
  }

  @Test
  void aStepThatALossHasInterruptedInAHandoverIsNotInterruptedAgain() {
    start(_ -> {
      try {
        return take(DAY);
      } finally {
        take(Duration.ofSeconds(6));
      }
    });
    latch.resignAsync();
    turns.pass(SECOND);
    store.endSessionAt(0);
    turns.pass(Duration.ofSeconds(6));

    assertThat(log).containsExactly("interrupted at 1000", "finished at 7000");
  }
}
