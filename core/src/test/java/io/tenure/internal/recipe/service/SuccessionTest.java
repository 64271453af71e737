package io.tenure.internal.recipe.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.LeaderLatch;
import io.tenure.LeaderService;
import io.tenure.NoLeaderException;
import io.tenure.OutcomeUnknownException;
import io.tenure.internal.recipe.election.QueuedLatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A leader that hands over admits calls until its successor no longer forwards to it.
class SuccessionTest extends ServiceFixture {
  private static final String FOLLOWS = "tenure.follows";
  private static final Duration TRIP = Duration.ofMillis(300);

  private final Replica one = start("one");
  private final Replica two = start("two");

  /// Begins a forward that reaches its target after a while.
  private void forward(Replica from, Duration trip) {
    inThread(() ->
        from.service()
            .route(
                MINUTE,
                (_, _) -> false,
                _ -> {
                  turns.sleep(trip);
                  note("the forward goes " + one.ask(MINUTE));
                  return true;
                }));
  }

  private void beginHandover() {
    inThread(() -> {
      one.latch().resign();
      return true;
    });
  }

  @Test
  void onlyTheNextInLineSaysWhomItFollowsAndOnlyAtItsFirstForward() throws Exception {
    Replica three = start("three");
    assertThat(metadataAt(1)).doesNotContainKey(FOLLOWS);
    int requests = store.queueRequests;
    for (int i = 0; i < 3; i++) {
      two.ask(SECOND);
      three.ask(SECOND);
    }
    turns.settle();

    assertThat(store.queueRequests).isEqualTo(requests + 1);
    assertThat(metadataAt(1)).containsEntry(FOLLOWS, one.lease().token().toString());
    assertThat(metadataAt(2)).doesNotContainKey(FOLLOWS);
  }

  @Test
  void aForwardOnItsWayIsStillAdmitted() throws Exception {
    forward(two, TRIP);
    beginHandover();
    assertThat(metadataAt(0)).containsEntry("tenure.serving", "no");
    turns.pass(MINUTE);

    assertThat(log).endsWith("the forward goes here at 300", "close one at 300", "open two at 300");
    assertThat(metadataAt(0)).doesNotContainKey(FOLLOWS);
  }

  @Test
  void anIdleSuccessorCausesNoPause() throws Exception {
    two.ask(SECOND);
    one.latch().resign();
    turns.settle();

    assertThat(log).endsWith("close one at 0", "open two at 0");
  }

  @Test
  void theLeaderWaitsForAViewThatShowsItsAnnouncement() throws Exception {
    List<Runnable> views = new ArrayList<>();
    store.answersOfWatches = views::add;
    beginHandover();
    turns.pass(TRIP);
    assertThat(one.ask(Duration.ZERO)).isEqualTo("here");
    store.answersOfWatches = Runnable::run;
    views.forEach(Runnable::run);
    turns.settle();

    assertThat(log).endsWith("close one at 300", "open two at 300");
  }

  @Test
  void aLeaderThatIsAloneWaitsForNoView() {
    two.service().close();
    store.answersOfWatches = _ -> {};
    beginHandover();

    assertThat(log).contains("close one at 0");
  }

  @Test
  void theWaitEndsAfterASecond() {
    forward(two, MINUTE);
    beginHandover();
    turns.pass(SECOND);

    assertThat(log).endsWith("close one at 1000", "open two at 1000");
  }

  @Test
  void theWaitEndsAfterATenthOfAShortDrainTime() throws Exception {
    LeaderLatch latch = one.client().leaderLatch("other").drainWithin(SECOND);
    LeaderService.start(latch, "one", MINUTE, _ -> "");
    LeaderService.start(two.client().leaderLatch("other"), "two", MINUTE, _ -> "");
    turns.settle();
    store.answersOfWatches = _ -> {};
    latch.resign();

    assertThat(millis()).isEqualTo(100);
  }

  private enum Cause {
    LOSS,
    UNKNOWN_OUTCOME,
    RESIGN_ASYNC,
    RESIGN_IN_CALL,
    CLOSE_LATCH_IN_CALL,
    CLOSE_SERVICE_IN_CALL,
    CLOSE_CLIENT_IN_CALL
  }

  private void end(Cause cause) throws Exception {
    switch (cause) {
      case LOSS -> store.endSessionAt(0);
      case RESIGN_ASYNC -> one.latch().resignAsync();
      case UNKNOWN_OUTCOME ->
          assertThatThrownBy(() ->
                  inCall(() -> {
                    throw new OutcomeUnknownException("no answer");
                  }))
              .isInstanceOf(OutcomeUnknownException.class);
      case RESIGN_IN_CALL -> inCall(one.latch()::resign);
      case CLOSE_LATCH_IN_CALL -> inCall(one.latch()::close);
      case CLOSE_SERVICE_IN_CALL -> inCall(one.service()::close);
      case CLOSE_CLIENT_IN_CALL -> inCall(one.client()::close);
    }
  }

  private void inCall(AutoCloseable action) throws Exception {
    one.call((_, _) -> {
      action.close();
      return true;
    });
  }

  private void assertAdmissionHasEnded() {
    assertThat(inThread(() -> one.ask(Duration.ZERO)))
        .satisfiesAnyOf(
            call -> assertThat(call).isCompletedWithValue("two"),
            call -> assertThat(call.exceptionNow()).isInstanceOf(NoLeaderException.class));
    assertThat(log).anyMatch(it -> it.matches("close one .*at 0"));
  }

  @ParameterizedTest
  @EnumSource
  void admissionEndsAtOnceIfTheStateMayBeWrong(Cause cause) throws Exception {
    forward(two, TRIP);
    end(cause);

    assertAdmissionHasEnded();
  }

  @ParameterizedTest
  @EnumSource
  void soDoesThatOfAHandoverInProgress(Cause cause) throws Exception {
    forward(two, TRIP);
    beginHandover();
    end(cause);

    assertAdmissionHasEnded();
  }

  @Test
  void admissionEndsEvenWhileTheLaneIsBusy() {
    forward(two, TRIP);
    beginHandover();
    CompletableFuture<String> call = new CompletableFuture<>();
    Runnable resignAndCall =
        () -> {
          one.latch().resignAsync();
          try {
            call.complete(one.ask(Duration.ZERO));
          } catch (NoLeaderException | InterruptedException e) {
            call.completeExceptionally(e);
          }
        };
    ((QueuedLatch) one.latch())
        .context()
        .lane
        .execute(() -> {
          Thread.ofPlatform().start(resignAndCall);
          call.exceptionally(_ -> "").join();
        });

    assertThat(call.exceptionNow()).isInstanceOf(NoLeaderException.class);
  }

  @Test
  void aLostTermWaitsForNoSuccessor() {
    store.answersOfWatches = _ -> {};
    store.endSessionAt(0);
    one.latch().close();

    assertThat(millis()).isLessThan(100);
  }

  @Test
  void anEarlierResignationDoesNotHurryTheNextTerm() throws Exception {
    one.latch().resignAsync();
    turns.settle();
    two.latch().resign();
    turns.settle();
    forward(two, TRIP);
    beginHandover();
    turns.pass(SECOND);

    assertThat(log).anyMatch(it -> it.startsWith("the forward goes here"));
  }

  @Test
  void besideAThirdReplicaClosingPassesLateForwardsOn() {
    forward(start("three"), TRIP);
    one.service().close();

    assertThat(log).endsWith("open two at 0", "the forward goes two at 300");
    assertThat(millis()).isEqualTo(1_000);
  }

  @Test
  void besideOnlyItsSuccessorALeaderClosesAtOnce() {
    one.service().close();

    assertThat(millis()).isLessThan(100);
  }

  @Test
  void aFollowerClosesAtOnce() {
    start("three");
    two.service().close();

    assertThat(millis()).isZero();
  }
}
