package io.tenure.internal.queue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The contenders of one client for one name, in the order of their arrival. This class is confined
 * to the client's {@code Lane}.
 */
final class LocalQueue<C extends LocalQueue.Member> {
  /** The view that a local queue has of a contender. */
  interface Member {
    String kind();

    /** Reports that one of the contender's local queues no longer blocks it. */
    void passedLocalQueue();

    /** Returns whether the contender has passed all its local queues and may enter the store. */
    boolean isAdmitted();

    /**
     * Returns whether the contender has sent its enqueue request and still waits for the answer.
     */
    boolean isUnanswered();

    boolean isHolding();

    long waitedNanos();
  }

  /**
   * Limits how many of this client's contenders may be in the store's queue without holding the
   * lock yet. The answer to each enqueue request lists all entries ahead, so thousands of readers
   * that enqueue at once would make the store too slow to renew the session.
   */
  static final int MAX_ENTERING = 32;

  /** The contenders that could all hold the lock together. Most queues have only one contender. */
  private final Deque<C> front = new ArrayDeque<>(1);

  private final Deque<C> waiting = new ArrayDeque<>(0);

  /** The time at which a lease on this name was last granted or ended. */
  private long movedAtNanos;

  private boolean reported;

  Stream<C> contenders() {
    return Stream.concat(front.stream(), waiting.stream());
  }

  boolean isEmpty() {
    return front.isEmpty() && waiting.isEmpty();
  }

  /** Tells whether a new contender would have to wait for a holder. */
  boolean blocks(String kind) {
    return !GrantRule.grants(kind, contenders().toList(), Member::kind);
  }

  void add(C contender) {
    waiting.add(contender);
    advance();
  }

  /** Returns false if the contender is not in this queue. */
  boolean remove(C contender) {
    return front.remove(contender) || waiting.remove(contender);
  }

  /** Lets waiting contenders pass as long as they can share the lock with all contenders ahead. */
  void advance() {
    while (!waiting.isEmpty()
        && GrantRule.grants(waiting.element().kind(), front, Member::kind)
        && entering() < MAX_ENTERING) {
      C next = waiting.remove();
      front.add(next);
      next.passedLocalQueue();
    }
  }

  private int entering() {
    int count = 0;
    for (C contender : front) {
      if (contender.isAdmitted() && !contender.isHolding()) {
        count++;
      }
    }
    return count;
  }

  void moved(long nowNanos) {
    movedAtNanos = nowNanos;
    reported = false;
  }

  /**
   * Returns the first contender that waits for a lease of this client, if the queue has not moved
   * for longer than the limit. Each stall is returned only once.
   */
  Optional<C> takeStalled(long nowNanos, long limitNanos) {
    if (reported
        || front.stream().noneMatch(Member::isHolding)
        || nowNanos - movedAtNanos <= limitNanos) {
      return Optional.empty();
    }
    Optional<C> first =
        contenders()
            .filter(LocalQueue::waitsForOwnClient)
            .findFirst()
            .filter(contender -> contender.waitedNanos() > limitNanos);
    reported = first.isPresent();
    return first;
  }

  /**
   * Returns whether a contender waits for a holder in this client. This includes a reader that is
   * blocked in the store: it waits for a writer, which in turn waits for this client's holder.
   */
  private static boolean waitsForOwnClient(Member contender) {
    return !contender.isAdmitted()
        || (contender.kind().equals(GrantRule.READER)
            && !contender.isHolding()
            && !contender.isUnanswered());
  }
}
