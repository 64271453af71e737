package io.tenure.internal.recipe.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.CoordinationEvent.TaskFailed;
import io.tenure.CoordinationEvent.TaskReturned;
import io.tenure.CoordinationEvent.TaskStuck;
import io.tenure.LeaderLatch;
import io.tenure.SingletonTask;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/// A component with a standby, a time limit of a minute, and a drain time of ten seconds.
class ComponentTest extends TaskFixture {
  private final LeaderLatch latch = client("one").leaderLatch("consumer");
  private final List<String> log = new ArrayList<>();

  private void start(SingletonTask.Opening<AutoCloseable> opening) {
    SingletonTask.startComponent(latch, MINUTE, opening);
    SingletonTask.startComponent(
        client("two").leaderLatch("consumer"),
        MINUTE,
        _ -> {
          log.add("successor at " + millis());
          return () -> {};
        });
    turns.settle();
  }

  private AutoCloseable closingIn(Duration length) {
    return () -> {
      turns.sleep(length);
      log.add("closed at " + millis());
    };
  }

  @Test
  void itIsClosedBeforeItsSuccessorOpensAndCostsNoWatchOrWrite() {
    start(_ -> closingIn(Duration.ofSeconds(8)));
    latch.resignAsync();
    turns.pass(MINUTE);

    assertThat(log).containsExactly("closed at 8000", "successor at 8000");
    assertThat(events(TaskFailed.class)).isEmpty();
    assertThat(events(TaskReturned.class)).isEmpty();
    assertThat(store.watchedQueues()).isZero();
    assertThat(store.queueRequests).isZero();
  }

  @Test
  void aLossDoesNotInterruptTheClosing() {
    start(_ -> closingIn(Duration.ofSeconds(8)));
    latch.resignAsync();
    turns.pass(SECOND);
    store.endSessionAt(0);
    turns.pass(MINUTE);

    assertThat(log).containsExactly("successor at 1000", "closed at 8000");
  }

  @Test
  void aClosingThatHangsIsStuckWork() {
    start(_ -> closingIn(MINUTE));
    latch.resignAsync();
    turns.pass(MINUTE);

    assertThat(log).containsExactly("successor at 20000", "closed at 60000");
    assertThat(events(TaskStuck.class)).hasSize(1);
  }

  @Test
  void aClosingThatThrowsIsReported() {
    IOException failure = new IOException("no broker");
    start(_ ->
        () -> {
          throw failure;
        });
    latch.resignAsync();

    assertThat(events(TaskFailed.class)).extracting(TaskFailed::cause).containsExactly(failure);
    assertThat(log).containsExactly("successor at 0");
  }

  @Test
  void anOpeningThatThrowsGivesWay() {
    start(_ -> {
      throw new IOException("no broker");
    });
    turns.pass(SECOND);

    assertThat(log).singleElement().asString().startsWith("successor");
    assertThat(events(TaskFailed.class)).hasSize(1);
  }

  @Test
  void anOpeningIsInterruptedAtItsTimeLimit() {
    start(_ -> {
      turns.sleep(DAY);
      return closingIn(SECOND);
    });
    turns.pass(MINUTE);

    assertThat(log).containsExactly("successor at 60000");
    assertThat(events(TaskFailed.class).getFirst().cause())
        .isInstanceOf(TimeoutException.class)
        .hasMessageStartingWith("an opening has exceeded");
  }

  @Test
  void whatALateOpeningReturnsIsClosedWithoutItsInterrupt() {
    start(_ -> {
      turns.hang(MINUTE.plus(SECOND));
      Thread.currentThread().interrupt();
      return closingIn(SECOND);
    });
    turns.pass(MINUTE.multipliedBy(2));

    assertThat(log).containsExactly("closed at 62000", "successor at 62000");
  }

  @Test
  void aHandoverLetsAnOpeningFinish() {
    start(_ -> {
      turns.sleep(Duration.ofSeconds(4));
      return closingIn(Duration.ofSeconds(4));
    });
    latch.resignAsync();
    turns.pass(MINUTE);

    assertThat(log).containsExactly("closed at 8000", "successor at 8000");
  }

  @Test
  void theOpeningOfALaterTermIsInterruptedToo() {
    SingletonTask.startComponent(
        latch,
        MINUTE,
        _ -> {
          if (!log.isEmpty()) {
            turns.sleep(DAY);
          }
          return closingIn(SECOND);
        });
    turns.settle();
    latch.resignAsync();
    turns.pass(MINUTE.multipliedBy(2));

    assertThat(events(TaskFailed.class)).hasSize(1);
    assertThat(events(TaskStuck.class)).isEmpty();
  }

  @Test
  void closingsThatFailADayApartAreNoStreak() {
    CoordinationClient alone = client("alone");
    LeaderLatch own = alone.leaderLatch("other");
    SingletonTask.startComponent(
        own,
        MINUTE,
        _ ->
            () -> {
              throw new IOException("no broker");
            });
    for (int day = 0; day < FailureStreak.REPORTED_FROM; day++) {
      turns.pass(DAY);
      own.resignAsync();
    }

    assertThat(events(TaskFailed.class)).hasSize(FailureStreak.REPORTED_FROM);
    assertThat(problems(alone)).isEmpty();
  }
}
