package io.tenure.internal.cas;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** The watches on one bucket, and how often they need the bucket to be polled. */
final class WatchedBucket {
  /**
   * The usual upper limit of the pause between two polls. With this pause, an idle client sends
   * fewer than four requests a second.
   */
  static final long MAX_PAUSE_NANOS = Duration.ofMillis(400).toNanos();

  private static final long MIN_WAITER_PAUSE_NANOS = Duration.ofMillis(1).toNanos();
  private static final long MIN_OBSERVER_PAUSE_NANOS = Duration.ofMillis(10).toNanos();

  /**
   * The pause between polls is the time that a waiter has waited, divided by this number. Polling
   * therefore delays a hand-over by at most an eighth of that time.
   */
  private static final int PAUSES_PER_WAIT = 8;

  private static final int MIN_POLLS_PER_TTL = 8;

  final Set<EntryWatch> owners = new LinkedHashSet<>();
  final Set<EntryWatch> waiters = new LinkedHashSet<>();
  final Set<QueueWatch> observers = new LinkedHashSet<>();

  /** When a watched queue last changed, or a waiter or an observer was added. */
  long movedNanos;

  long polledNanos;
  long pauseNanos = MAX_PAUSE_NANOS;

  WatchedBucket(long nowNanos) {
    movedNanos = nowNanos;
    polledNanos = nowNanos;
  }

  int size() {
    return owners.size() + waiters.size() + observers.size();
  }

  /**
   * Passes a copy of the bucket to the watches. Watches on this client's own entries come first, so
   * that a waiter whose entry was removed together with its predecessor learns of its own removal,
   * and is not granted the lock.
   */
  void show(Bucket bucket, boolean changed, long requestNumber) {
    if (changed) {
      owners.forEach(watch -> watch.show(bucket));
      waiters.forEach(watch -> watch.show(bucket));
    }
    observers.forEach(watch -> watch.show(bucket, requestNumber));
  }

  /**
   * Returns the sessions that block the waiters or that the observers see. A waiter normally checks
   * only its predecessor, because each entry further ahead is checked by the waiter behind that
   * entry. Once the predecessor {@linkplain Peers#isLate misses heartbeats}, the waiter checks the
   * whole queue, so that several dead waiters expire together instead of taking one TTL each.
   */
  Set<String> sessionsToCheck(Bucket bucket, Peers peers) {
    Set<String> sessions = new LinkedHashSet<>();
    Set<String> wholeQueues = new HashSet<>();
    observers.forEach(watch -> wholeQueues.add(watch.name));
    for (EntryWatch watch : waiters) {
      sessions.add(watch.entry.locator());
      if (peers.isLate(watch.entry.locator())) {
        wholeQueues.add(Row.nameOf(watch.entry.queue()));
      }
    }
    bucket.rows().stream()
        .filter(row -> wholeQueues.contains(row.name()))
        .forEach(row -> sessions.add(row.session()));
    return sessions;
  }

  /**
   * Computes the pause until the next poll of the bucket. The pause grows with the time for which
   * the watched queues have not changed, and with the number of entries ahead of this client's
   * first waiter.
   */
  void planPause(Bucket bucket, Peers peers, boolean storeNotifies) {
    long adaptiveNanos = Math.min((polledNanos - movedNanos) / PAUSES_PER_WAIT, MAX_PAUSE_NANOS);
    long pause = peers.shorterTtlNanos(Row.NONE) / MIN_POLLS_PER_TTL;
    if (!owners.isEmpty()) {
      pause = Math.min(pause, MAX_PAUSE_NANOS);
    }
    if (!observers.isEmpty()) {
      pause = Math.min(pause, Math.max(adaptiveNanos, MIN_OBSERVER_PAUSE_NANOS));
    }
    if (!waiters.isEmpty()) {
      long firstNanos =
          storeNotifies ? MAX_PAUSE_NANOS : Math.max(adaptiveNanos, MIN_WAITER_PAUSE_NANOS);
      pause = Math.min(pause, firstNanos * (1 + minPosition(bucket)));
    }
    if (!waiters.isEmpty() || !observers.isEmpty()) {
      for (String session : sessionsToCheck(bucket, peers)) {
        pause = Math.min(pause, peers.shorterTtlNanos(session) / MIN_POLLS_PER_TTL);
      }
    }
    pauseNanos = pause;
  }

  /** Returns how many entries are ahead of the foremost watched entry. */
  private int minPosition(Bucket bucket) {
    Set<Long> watched = new HashSet<>();
    waiters.forEach(watch -> watched.add(watch.entry.order()));
    Map<String, Integer> lengths = new HashMap<>();
    int min = Integer.MAX_VALUE;
    for (Row row : bucket.rows()) {
      int position = lengths.merge(row.name(), 1, Integer::sum) - 1;
      if (watched.contains(row.number())) {
        min = Math.min(min, position);
      }
    }
    return min == Integer.MAX_VALUE ? 0 : min;
  }
}
