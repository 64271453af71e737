package io.tenure.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** When a queue counts as deadlocked. */
final class LocalQueueTest {
  private static final long TTL = 100;

  private final LocalQueue<Caller> queue = new LocalQueue<>();

  /** Has waited for a long time, and gets its answer from the store at once. */
  private static final class Caller implements LocalQueue.Member {
    private final String kind;
    private boolean admitted;
    private boolean holding;

    Caller(String kind) {
      this.kind = kind;
    }

    @Override
    public String kind() {
      return kind;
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
}
