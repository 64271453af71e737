package io.tenure.internal.recipe.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.CoordinationEvent.TaskFailed;
import io.tenure.LeaderLatch;
import io.tenure.Lease;
import io.tenure.LeaseLostException;
import io.tenure.OutcomeUnknownException;
import io.tenure.SingletonTask;
import io.tenure.internal.queue.AttemptLease;
import io.tenure.internal.queue.ServiceLeases;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// What follows when a guard reports that a commit got no clear answer.
class LostCommitTest extends ServiceFixture {
  private final OutcomeUnknownException outcome = new OutcomeUnknownException("no answer");

  /// Makes the two checks of a guard.
  private static boolean passGuard(Lease lease) {
    AttemptLease.refuseIfEnded(lease);
    return lease.ensureHeld(Duration.ZERO).isHeld();
  }

  private static void assertRefused(Lease lease) {
    assertThatThrownBy(() -> AttemptLease.refuseIfEnded(lease))
        .isInstanceOf(LeaseLostException.class);
    assertThatThrownBy(() -> lease.ensureHeld(Duration.ZERO))
        .isInstanceOf(LeaseLostException.class)
        .hasMessageContaining("no clear answer");
  }

  @Test
  void onlyTheCallThatMadeTheCommitGoesOnAndTheStateIsOpenedAnew() throws Exception {
    Replica one = start("one");
    CompletableFuture<Boolean> admitted =
        inThread(() ->
            one.call((lease, _) -> {
              turns.sleep(SECOND);
              assertRefused(lease);
              return true;
            }));

    boolean canCheck =
        one.call((lease, _) -> {
          ServiceLeases.commitLost(lease, outcome);
          return passGuard(lease);
        });
    turns.pass(MINUTE);

    assertThat(canCheck).isTrue();
    assertThat(admitted).isCompletedWithValue(true);
    assertThat(log).containsExactly("open one at 0", "close one at 1000", "open one at 1000");
    assertThat(events(TaskFailed.class)).extracting(TaskFailed::cause).containsExactly(outcome);
    assertThat(passGuard(one.lease())).isTrue();
  }

  @Test
  void aThreadOfTheStateMayNotGoOnAfterItsOwnCommit() throws Exception {
    Replica one = start("one");
    Lease lease = one.lease();
    slowCall(one, SECOND);
    ServiceLeases.commitLost(lease, outcome);

    assertRefused(lease);
  }

  @Test
  void anOpeningMayCheckItsCommitAndGoOn() throws Exception {
    Replica one =
        start(
            "one",
            lease -> {
              ServiceLeases.commitLost(lease, outcome);
              return new State("one", lease);
            });

    assertThat(passGuard(one.lease())).isTrue();
    assertThat(log).containsExactly("open one at 0");
  }

  @Test
  void aComponentKeepsItsTerm() {
    LeaderLatch latch = client("one").leaderLatch("consumer");
    SingletonTask.startComponent(latch, MINUTE, _ -> () -> {});
    turns.settle();
    Lease lease = latch.lease().orElseThrow();
    ServiceLeases.commitLost(lease, outcome);
    turns.settle();

    assertThat(passGuard(lease)).isTrue();
  }
}
