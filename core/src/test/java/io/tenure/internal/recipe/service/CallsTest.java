package io.tenure.internal.recipe.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.CoordinationEvent.TaskFailed;
import io.tenure.CoordinationEvent.TaskStuck;
import io.tenure.FencingToken;
import io.tenure.LeaderLatch;
import io.tenure.LeaderService;
import io.tenure.Lease;
import io.tenure.NoLeaderException;
import io.tenure.OutcomeUnknownException;
import io.tenure.internal.recipe.task.OpenState;
import io.tenure.spi.Ticker;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/// Calls that run in the leader, and what the end of its term means for them.
class CallsTest extends ServiceFixture {
  private final Replica one = start("one");

  private void failCall(Exception failure) {
    assertThatThrownBy(() ->
            one.call((_, _) -> {
              throw failure;
            }))
        .isSameAs(failure);
  }

  @Test
  void aCallRunsInItsCallersThreadAndCostsNoRequest() throws Exception {
    int requests = store.queueRequests;

    assertThat(one.<Thread>call((_, _) -> Thread.currentThread())).isSameAs(Thread.currentThread());
    assertThat(one.latch().lease()).contains(one.lease());
    assertThat(store.queueRequests).isEqualTo(requests);
  }

  @Test
  void aStateAndAResultMayBeNull() throws Exception {
    LeaderService<Object> empty =
        LeaderService.start(one.client().leaderLatch("empty"), "one", MINUTE, _ -> null);

    assertThat(empty.<Object, Exception>route(MINUTE, (_, state) -> state, to -> to)).isNull();
  }

  @Test
  void aHandoverAdmitsNoCallAndClosesTheStateAfterTheRunningOnes() {
    start("two");
    CompletableFuture<Boolean> running = slowCall(one, Duration.ofSeconds(8));
    one.latch().resignAsync();
    CompletableFuture<String> later = inThread(() -> one.ask(MINUTE));
    turns.pass(MINUTE);

    assertThat(running).isCompletedWithValue(true);
    assertThat(later).isCompletedWithValue("two");
    assertThat(log)
        .containsExactly("open one at 0", "call at 8000", "close one at 8000", "open two at 8000");
  }

  @Test
  void aLossClosesTheStateAtOnceAndCallsThatGoOnAreStuck() {
    CompletableFuture<Boolean> running = slowCall(one, MINUTE);
    store.endSessionAt(0);
    turns.settle();

    assertThat(log).endsWith("close one without the lease at 0");
    assertThatThrownBy(() -> one.ask(Duration.ofSeconds(30))).isInstanceOf(NoLeaderException.class);
    assertThat(events(TaskStuck.class)).hasSize(1);
    turns.pass(TTL.multipliedBy(2));
    assertThat(running).isCompletedWithValue(false);
    assertThat(inThread(() -> one.ask(MINUTE))).isCompletedWithValue("here");
  }

  @Test
  void aCallThatOutlastsTheDrainLosesItsLeaseButIsNotInterrupted() {
    CompletableFuture<Boolean> running = slowCall(one, Duration.ofSeconds(15));
    one.latch().resignAsync();
    turns.pass(MINUTE);

    assertThat(running).isCompletedWithValue(false);
    assertThat(log).containsSequence("close one without the lease at 10000", "call at 15000");
  }

  @Test
  void aNestedCallUsesTheSameStateDuringAHandover() throws Exception {
    LeaderService<String> other =
        LeaderService.start(client("other").leaderLatch("other"), "other", MINUTE, _ -> "");
    turns.settle();

    // The call of another client's service lies between the two, and must not hide the outer one.
    boolean isSame =
        one.call((_, outer) ->
            other.route(
                MINUTE,
                (_, _) -> {
                  one.latch().resign();
                  return one.call((_, inner) -> inner == outer);
                },
                _ -> false));

    assertThat(isSame).isTrue();
    assertThat(millis()).isZero();
  }

  @Test
  void aNestedCallIsNotAdmittedAfterALoss() {
    assertThatThrownBy(() ->
            one.call((_, _) -> {
              store.endSessionAt(0);
              return one.ask(Duration.ZERO);
            }))
        .isInstanceOf(NoLeaderException.class);
  }

  @Test
  void otherExceptionsReachOnlyTheCaller() throws Exception {
    Lease term = one.lease();
    List.of(new IOException(), new ConnectException(), new Refusal(FencingToken.of(999)))
        .forEach(this::failCall);

    assertThat(one.lease()).isSameAs(term);
    assertThat(events(TaskFailed.class)).isEmpty();
  }

  @Test
  void eachUnknownOutcomeOpensTheStateAnew() throws Exception {
    for (int i = 0; i < 3; i++) {
      FencingToken before = one.lease().token();
      failCall(new IllegalStateException(new OutcomeUnknownException("no answer")));

      assertThat(one.lease().token()).isGreaterThan(before);
    }
    assertThat(log).filteredOn(it -> it.startsWith("open")).hasSize(4);
  }

  @Test
  void aRefusedTokenIsReplacedOnceInAStreak() throws Exception {
    FencingToken first = one.lease().token();
    failCall(new Refusal(first));
    FencingToken second = one.lease().token();
    for (int i = 0; i < 4; i++) {
      failCall(new Refusal(second));
      turns.pass(TTL);
    }

    assertThat(one.lease().token()).isEqualTo(second).isGreaterThan(first);
    assertThat(events(TaskFailed.class)).hasSize(5);
    assertThat(problems(one.client())).anyMatch(it -> it.contains("has seen a newer token"));

    turns.pass(TTL.multipliedBy(2));
    assertThat(problems(one.client())).isEmpty();
    failCall(new Refusal(second));
    assertThat(one.lease().token()).isGreaterThan(second);
  }

  @Test
  void aHandoverThatBeginsWhileACallIsAdmittedKeepsTheCallFromItsState() throws Exception {
    AtomicReference<Runnable> inAdmission = new AtomicReference<>(() -> {});
    // An admission reads the clock after it has seen that the term is not ending.
    Ticker ticker =
        () -> {
          if (isAdmitting()) {
            inAdmission.getAndSet(() -> {}).run();
          }
          return turns.time.read();
        };
    LeaderLatch latch = client(builder("alone").ticker(ticker)).leaderLatch("other");
    LeaderService<Lease> service = LeaderService.start(latch, "alone", MINUTE, lease -> lease);
    turns.settle();
    Lease first = latch.lease().orElseThrow();
    inAdmission.set(latch::resignAsync);

    Lease state = service.route(MINUTE, (_, own) -> own, _ -> first);

    assertThat(state.token()).isGreaterThan(first.token());
  }

  private static boolean isAdmitting() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(it -> it.getClassName().equals(OpenState.class.getName())));
  }
}
