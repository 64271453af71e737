package io.tenure.internal.recipe.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.LeaderLatch;
import io.tenure.internal.queue.InternalClient;
import io.tenure.internal.recipe.job.StartWatch;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// The start of a leader-only bean takes long.
class StartWatchTest extends TaskFixture {
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private final CoordinationClient client = client("one");
  private final LeaderLatch latch = client.leaderLatch("orders");

  private void startFor(Duration length) {
    StartWatch watch = new StartWatch(latch, "the bean 'consumer'");
    turns.newThread(() -> watch.run(() -> turns.hang(length))).start();
  }

  private boolean isImpaired() {
    return ((InternalClient) client).isImpaired();
  }

  @Test
  void itImpairsTheClientFromTenMinutesUntilItReturns() {
    startFor(PATIENCE.plus(MINUTE));
    turns.pass(PATIENCE.minusMillis(1));
    assertThat(problems(client)).isEmpty();

    turns.pass(Duration.ofMillis(1));
    assertThat(isImpaired()).isTrue();
    assertThat(problems(client)).singleElement().asString().contains("'orders'", "'consumer'");

    turns.pass(MINUTE);
    assertThat(problems(client)).isEmpty();
  }

  @Test
  void aStartThatHasReturnedIsNotLookedAt() {
    int[] looks = {0};
    turns.onStackTrace = () -> looks[0]++;
    startFor(MINUTE);

    turns.pass(PATIENCE);

    assertThat(looks).containsExactly(0);
  }

  @Test
  void theStartOfAnotherInstanceDoesNotEndTheProblem() {
    startFor(PATIENCE.multipliedBy(3));
    startFor(PATIENCE.plus(MINUTE));

    turns.pass(PATIENCE.multipliedBy(2));

    assertThat(isImpaired()).isTrue();
  }
}
