package io.tenure.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// When a queue counts as deadlocked, whom it blocks, and what an attempt costs.
final class LocalQueueTest {
  private static final long TTL = 100;

  private final LocalQueue<Caller> queue = new LocalQueue<>();

  /// How often the queue has asked a caller for its kind, or has compared it with another.
  private int looks;

  /// Has waited for a long time, and gets its answer from the store at once.
  private final class Caller implements LocalQueue.Member {
    private final String kind;
    private boolean admitted;
    private boolean holding;

    Caller(String kind) {
      this.kind = kind;
    }

    @Override
    public String kind() {
      looks++;
      return kind;
    }

    @Override
    public boolean equals(Object other) {
      looks++;
      return this == other;
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(this);
    }

    @Override
    public void passedLocalQueue() {
      admitted = true;
    }

    @Override
    public boolean isAdmitted() {
      return admitted;
    }

    @Override
    public boolean isUnanswered() {
      return false;
    }

    @Override
    public boolean isHolding() {
      return holding;
    }

    @Override
    public long waitedNanos() {
      return 10 * TTL;
    }
  }

  private Caller add(String kind) {
    Caller caller = new Caller(kind);
    queue.add(caller);
    return caller;
  }

  private void grant(Caller caller, long nowNanos) {
    caller.holding = true;
    queue.moved(nowNanos);
  }

  @Test
  void aNestedReadThatIsBlockedInTheStoreIsReportedOnce() {
    grant(add("r"), 0);
    Caller nested = add("r");

    assertThat(queue.takeStalled(TTL, TTL)).isEmpty();
    assertThat(queue.takeStalled(TTL + 1, TTL)).contains(nested);
    assertThat(queue.takeStalled(TTL + 2, TTL)).isEmpty();
  }

  @Test
  void aLongWaitInAQueueThatMovesIsNotReported() {
    Caller first = add("w");
    add("w");
    grant(first, 9 * TTL);

    assertThat(queue.takeStalled(10 * TTL, TTL)).isEmpty();
  }

  @Test
  void aWaitForOtherClientsIsNotReported() {
    add("r");
    add("w");
    assertThat(queue.takeStalled(10 * TTL, TTL)).isEmpty();
  }

  @Test
  void aWaitingWriterBlocksReadersUntilItLeaves() {
    grant(add("r"), 0);
    Caller first = add("w");
    Caller second = add("w");

    queue.remove(first);
    assertThat(queue.blocks("r")).isTrue();
    queue.remove(second);
    assertThat(queue.blocks("r")).isFalse();
    assertThat(queue.blocks("w")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"w", "s3", "r"})
  void anAttemptThatGivesUpCostsTheSameBesideAnyNumberOfWaiters(String kind) {
    int besideFew = looksOfAnAttemptAfter(50, kind);

    assertThat(looksOfAnAttemptAfter(50_000, kind)).isEqualTo(besideFew);
  }

  private int looksOfAnAttemptAfter(int waiters, String kind) {
    for (int i = 0; i < waiters; i++) {
      add(kind);
    }
    looks = 0;
    assertThat(queue.blocks(kind)).isEqualTo(!kind.equals("r"));
    assertThat(queue.remove(add(kind))).isTrue();
    return looks;
  }

  @Test
  void aReaderDoesNotOvertakeAWaitingWriter() {
    Caller first = add("r");
    add("w");
    add("r");

    assertThat(queue.front()).containsExactly(first);
  }

  @Test
  void onlySomeReadersEnterTheStoreAtATime() {
    for (int i = 0; i <= LocalQueue.MAX_ENTERING; i++) {
      add("r");
    }

    assertThat(queue.front()).hasSize(LocalQueue.MAX_ENTERING);
  }

  @Test
  void callersThatHaveNotEnteredTheStoreYetCountAgainstASemaphore() {
    int permits = LocalQueue.MAX_ENTERING + 2;
    String kind = GrantRule.sharedBy(permits);
    for (int i = 1; i < permits; i++) {
      add(kind);
    }
    assertThat(queue.blocks(kind)).isFalse();

    add(kind);
    assertThat(queue.blocks(kind)).isTrue();
  }
}
