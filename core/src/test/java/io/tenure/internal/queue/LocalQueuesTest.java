package io.tenure.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.LossPolicy;
import io.tenure.internal.session.ScriptedStore;
import io.tenure.spi.QueueName;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The contenders of one client that have an entry in the store, and those that wait behind them.
class LocalQueuesTest {
  private static final QueueName QUEUE = ScriptedStore.QUEUE;

  private final Script script = new Script();
  private final LocalQueues queues = script.context.localQueues;

  private Contender contender(QueueName queue, String kind) {
    Contender.Terms terms =
        new Contender.Terms(List.of(queue), "a", kind, Long.MAX_VALUE, LossPolicy.report());
    return new Contender(script.context, terms, new RecordingListener());
  }

  /// Adds contenders for the same queue, in this order.
  private List<Contender> enter(String... kinds) {
    List<Contender> contenders =
        new ArrayList<>(Stream.of(kinds).map(kind -> contender(QUEUE, kind)).toList());
    contenders.forEach(contender -> script.inLane(() -> queues.enter(contender)));
    return contenders;
  }

  private void leave(Contender contender) {
    script.inLane(() -> queues.leave(contender));
  }

  private static List<Boolean> inTheStore(List<Contender> contenders) {
    return contenders.stream().map(Contender::isUnanswered).toList();
  }

  @Test
  void exclusiveContendersEnterTheStoreInOrderOneAtATime() {
    List<Contender> all = enter("w", "w", "w");
    assertThat(inTheStore(all)).containsExactly(true, false, false);

    leave(all.getFirst());
    assertThat(inTheStore(all)).containsExactly(true, true, false);
  }

  @Test
  void aContenderThatLeavesWhileWaitingLetsNoOtherIn() {
    List<Contender> all = enter("w", "w", "w");

    leave(all.get(1));
    assertThat(inTheStore(all)).containsExactly(true, false, false);

    leave(all.get(0));
    assertThat(inTheStore(all)).containsExactly(true, false, true);
  }

  @Test
  void leavingTwiceDoesNothing() {
    List<Contender> all = enter("w", "w", "w");

    leave(all.getFirst());
    leave(all.getFirst());

    assertThat(inTheStore(all)).containsExactly(true, true, false);
    assertThat(queues.size()).isEqualTo(2);
  }

  @Test
  void contendersThatCanHoldTogetherEnterTogether() {
    List<Contender> all = enter("r", "s2", "r", "w", "r");
    assertThat(inTheStore(all)).containsExactly(true, true, false, false, false);
    assertThat(queues.isBusy(contender(QUEUE, "r").terms)).isTrue();

    leave(all.get(1));
    assertThat(inTheStore(all)).containsExactly(true, true, true, false, false);
    leave(all.get(0));
    assertThat(inTheStore(all)).containsExactly(true, true, true, false, false);
    leave(all.get(2));
    assertThat(inTheStore(all)).containsExactly(true, true, true, true, false);
  }

  @Test
  void contendersForOtherNamesDoNotWait() {
    enter("w");
    Contender other = contender(new QueueName("n/lock/b"), "w");

    script.inLane(() -> queues.enter(other));

    assertThat(other.isUnanswered()).isTrue();
  }

  @Test
  void nothingIsLeftWhenAllHaveLeft() {
    List<Contender> all = enter("r", "w");
    assertThat(queues.isBusy(contender(QUEUE, "r").terms)).isTrue();

    all.forEach(this::leave);

    assertThat(queues.isBusy(contender(QUEUE, "w").terms)).isFalse();
    assertThat(queues.size()).isZero();
  }

  @Test
  void aHolderIsAheadUntilItsReleaseBegins() {
    RecordingListener holder = new RecordingListener();
    script.inLane(script.contender(Long.MAX_VALUE, LossPolicy.report(), holder)::enter);
    script.store.enqueued(1, 7);
    Contender next = enter("w").getFirst();
    List<Boolean> isAhead = new ArrayList<>();
    List<StoreException> failures = new ArrayList<>();
    Runnable look =
        () -> {
          isAhead.add(queues.hasCallerAhead(next));
          queues.removalFailure(next).ifPresent(failures::add);
        };

    script.inLane(look);
    holder.lease.release();
    script.store.fail("remove", Outcome.NOT_DONE);
    script.inLane(look);

    assertThat(next.isAdmitted()).isFalse();
    assertThat(isAhead).containsExactly(true, false);
    assertThat(failures).hasSize(1);
  }
}
