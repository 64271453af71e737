package io.tenure.internal.queue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The contenders of one client for one name, in the order of their arrival. Belongs to the lane.
 */
final class LocalQueue<C extends LocalQueue.Member> {
  /** What a queue needs to know of a contender. */
  interface Member {
    String kind();

    /** The queue of one name does not block this contender any more. */
    void passedLocalQueue();

    /** Whether no contender of this client keeps this contender out of the store. */
    boolean isAdmitted();

    /** Whether its enqueue was sent but not answered. */
    boolean isUnanswered();

    boolean isHolding();

    long waitedNanos();
  }

  /**
   * How many contenders may be in the store without holding yet. Each answer lists all entries
   * ahead, so thousands of readers at once would make the store too slow to renew the session.
   */
  static final int MAX_ENTERING = 32;

  /** The contenders that could all hold together. Most queues never have a second contender. */
  private final Deque<C> front = new ArrayDeque<>(1);

  private final Deque<C> waiting = new ArrayDeque<>(0);

  /** When a lease was last granted or ended. */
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

  /** Lets waiting contenders pass as long as they can hold together with all those ahead. */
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
   * Returns the first contender that waits for a lease of this client, if the queue has stood still
   * for too long. Each standstill is returned once.
   */
  Optional<C> stalled(long nowNanos, long limitNanos) {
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

  /** A reader that is blocked in the store waits for a writer, and that waits for our holder. */
  private static boolean waitsForOwnClient(Member contender) {
    return !contender.isAdmitted()
        || (contender.kind().equals(GrantRule.READER)
            && !contender.isHolding()
            && !contender.isUnanswered());
  }
}
