package io.tenure.internal.recipe.election;

import static io.tenure.CoordinationEvent.Kind.ELECTION;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationEvent;
import io.tenure.FencingToken;
import io.tenure.internal.queue.Script;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeadershipEventsTest {
  private final Script script = new Script();
  private final QueuedLatch latch = new QueuedLatch(script.context, "e");

  @Test
  void tellEveryStepOfATerm() {
    latch.start();
    script.time.pass(Duration.ofSeconds(1));
    script.store.enqueued(1, 7);
    FencingToken token = latch.lease().orElseThrow().token();
    script.time.pass(Duration.ofSeconds(2));

    latch.closeAsync();

    script.callUsers();
    assertThat(script.events)
        .filteredOn(event -> !(event instanceof CoordinationEvent.SessionOpened))
        .containsExactly(
            new CoordinationEvent.Standby("e"),
            new CoordinationEvent.Acquired(ELECTION, "e", token, Duration.ofSeconds(1)),
            new CoordinationEvent.Resigning("e", token),
            new CoordinationEvent.Released(ELECTION, "e", token, Duration.ofSeconds(2)));
  }
}
