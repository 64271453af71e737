package io.tenure.internal.recipe.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.BackendUnavailableException;
import io.tenure.ClientBuilder;
import io.tenure.LeaderService;
import io.tenure.NoLeaderException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Calls that wait for a leader count among the threads that wait in an outage.
class WaitingCallsTest extends ServiceFixture {
  private List<CompletableFuture<String>> threeCalls(ClientBuilder builder) {
    LeaderService<String> service =
        LeaderService.start(client(builder).leaderLatch("plane"), "one", MINUTE, _ -> "here");
    List<CompletableFuture<String>> calls =
        Stream.generate(() -> inThread(() -> service.route(DAY, (_, state) -> state, url -> url)))
            .limit(3)
            .toList();
    turns.pass(TTL);
    return calls;
  }

  @Test
  void theNewestCallsBeyondTheLimitGiveUp() {
    store.isDown = true;
    List<CompletableFuture<String>> calls = threeCalls(builder("one").maxWaitingInOutage(2));

    assertThat(calls.getLast().exceptionNow())
        .isInstanceOf(NoLeaderException.class)
        .hasMessageContaining("maxWaitingInOutage(2)")
        .hasCauseInstanceOf(BackendUnavailableException.class);
    store.isDown = false;
    turns.pass(TTL);
    assertThat(calls.subList(0, 2)).allSatisfy(it -> assertThat(it).isCompletedWithValue("here"));
  }

  @Test
  void thereIsNoLimitByDefault() {
    store.isDown = true;

    assertThat(threeCalls(builder("one"))).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void theLimitDoesNotApplyWhileTheStoreAnswers() {
    client("plain").leaderLatch("plane").start();

    assertThat(threeCalls(builder("one").maxWaitingInOutage(1)))
        .noneMatch(CompletableFuture::isDone);
  }

  @Test
  void callsThatHaveEndedDoNotCount() {
    store.isDown = true;
    LeaderService<String> service =
        LeaderService.start(
            client(builder("one").maxWaitingInOutage(1)).leaderLatch("plane"), "one", DAY, _ -> "");
    inThread(() -> service.route(SECOND, (_, state) -> state, url -> url));
    turns.pass(TTL);
    CompletableFuture<String> next = inThread(() -> service.route(DAY, (_, it) -> it, url -> url));
    turns.pass(TTL);

    assertThat(next).isNotDone();
  }
}
