package io.tenure.etcd;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.tenure.Subscription;
import io.tenure.etcd.ErrorMapper.Effect;
import io.tenure.etcd.WatchedKey.Name;
import io.tenure.spi.Entry;
import io.tenure.spi.EntryListener;
import io.tenure.spi.RequestGroups;
import io.tenure.spi.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one session on entries.
 *
 * <p>A key is watched, and then read. The read finds every earlier deletion, also after a
 * compaction. A watch from the revision of a view may not: before etcd 3.5.18 a deletion at the
 * revision of a compaction was lost.
 *
 * <p>Clients that alternate watch the same few keys repeatedly. So etcd's watch stays open for a
 * while after its last listener has left, and the next one needs no request. It ends early if it
 * reports too much that no listener needs. A disrupted watch fails its listeners, and its earlier
 * events are discarded. Thread-safe.
 *
 * <p>Only watches of the session's own entries report writes, which show revocations: the names of
 * other entries are written again and again.
 */
final class EntryWatches {
  /** How long an unused watch stays open. */
  static final Duration KEPT = Duration.ofSeconds(5);

  /** How many unused watches stay open. */
  static final int MOST_UNUSED = 256;

  /** How many reports an unused watch may get. A new watch costs about as many messages. */
  static final int MOST_WASTED = 3;

  /** etcd allows 128 operations in a transaction by default. */
  private static final int MOST_READ_AT_ONCE = 100;

  private final Watches watches;
  private final Keys keys;
  private final boolean own;
  private final RequestGroups<ByteString, RangeResponse> reads;
  private final UnaryOperator<StoreException> explain;

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<Name, WatchedKey> known = new HashMap<>();

  /** The unused watches, starting with the one that has been unused for the longest time. */
  @GuardedBy("lock")
  private final Map<WatchedKey, Unused> unused = new LinkedHashMap<>();

  @GuardedBy("lock")
  private boolean timing;

  @GuardedBy("lock")
  private @Nullable StoreException closed;

  /** Since when a watch has had no listener, and how many reports it has got since. */
  private static final class Unused {
    final long sinceNanos = System.nanoTime();
    int reports;
  }

  /**
   * Starts without watches.
   *
   * @param own whether they are for the session's own entries
   * @param read reads keys for the session with one request
   * @param explain maps a failure for the session
   */
  EntryWatches(
      Watches watches,
      Keys keys,
      boolean own,
      Function<List<ByteString>, CompletionStage<List<RangeResponse>>> read,
      UnaryOperator<StoreException> explain) {
    this.watches = watches;
    this.keys = keys;
    this.own = own;
    this.reads = new RequestGroups<>(MOST_READ_AT_ONCE, false, read);
    this.explain = explain;
  }

  private ByteString key(Name name) {
    return keys.entry(name.queue(), name.kind(), name.id());
  }

  WatchCreateRequest request(Name name) {
    return Watches.changesOf(key(name), own);
  }

  /** Reads a key whose watch has begun. */
  void read(WatchedKey watched) {
    ByteString key = key(watched.name());
    reads
        .send(watched.name().queue(), key)
        .whenComplete(
            (found, error) -> {
              if (error == null) {
                update(watched, () -> watched.read(found));
              } else {
                watched.fail(
                    ErrorMapper.explain(Effect.READ, "watch " + key.toStringUtf8(), error));
              }
            });
  }

  void happened(WatchedKey watched, List<Event> events) {
    ByteString key = key(watched.name());
    update(watched, () -> events.forEach(event -> watched.read(key, event)));
    endUnused(watched.name(), (it, since) -> ++since.reports > MOST_WASTED);
  }

  /** Watches an entry. */
  Subscription watch(Entry entry, EntryListener listener) {
    Name name = new Name(entry.queue(), entry.kind(), entry.id());
    // On a connection that was replaced it may not report events any more.
    endUnused(name, (it, since) -> watches.isLeft(it));
    WatchedKey watched;
    boolean isNew;
    Subscription subscription;
    StoreException refusal;
    lock.lock();
    try {
      refusal = closed;
      isNew = !known.containsKey(name);
      watched = known.computeIfAbsent(name, its -> new WatchedKey(this, its));
      unused.remove(watched);
      subscription = watched.add(entry.order(), listener);
    } finally {
      lock.unlock();
    }
    if (refusal != null) {
      watched.fail(refusal);
    } else if (isNew) {
      watches.begin(watched);
    } else {
      update(watched, () -> {});
    }
    return subscription;
  }

  /** Ends the watch of a key if it is unused, and a condition holds. */
  private void endUnused(Name name, BiPredicate<WatchedKey, Unused> condition) {
    WatchedKey watched;
    lock.lock();
    try {
      watched = known.get(name);
      Unused since = unused.get(watched);
      if (watched == null || since == null || !condition.test(watched, since)) {
        return;
      }
      forget(watched);
    } finally {
      lock.unlock();
    }
    watched.cancel();
  }

  /** Changes what is known about a key, and reports the entries that are revoked or gone. */
  void update(WatchedKey watched, Runnable change) {
    List<EntryListener> gone;
    List<EntryListener> revoked;
    Runnable wakeUp;
    lock.lock();
    try {
      change.run();
      gone = watched.removeGone();
      revoked = watched.revoked();
      wakeUp = watched.wakeUp();
      // An unused watch stays open for a while.
      if (watched.isUnused() && known.get(watched.name()) == watched) {
        unused.computeIfAbsent(watched, its -> new Unused());
      }
    } finally {
      lock.unlock();
    }
    gone.forEach(EntryListener::deleted);
    revoked.forEach(EntryListener::revoked);
    wakeUp.run();
    endOldest();
  }

  private void endOldest() {
    List<Watch> over = new ArrayList<>();
    lock.lock();
    try {
      while (!unused.isEmpty()) {
        Map.Entry<WatchedKey, Unused> first = unused.entrySet().iterator().next();
        long leftNanos = KEPT.toNanos() - (System.nanoTime() - first.getValue().sinceNanos);
        if (leftNanos > 0 && unused.size() <= MOST_UNUSED) {
          endOldestAfter(leftNanos);
          break;
        }
        WatchedKey oldest = first.getKey();
        forget(oldest);
        over.add(oldest);
      }
    } finally {
      lock.unlock();
    }
    over.forEach(Watch::cancel);
  }

  @GuardedBy("lock")
  private void endOldestAfter(long nanos) {
    if (!timing) {
      timing = true;
      // On the timer's thread, since this does not block.
      CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run)
          .execute(
              () -> {
                lock.lock();
                try {
                  timing = false;
                } finally {
                  lock.unlock();
                }
                endOldest();
              });
    }
  }

  /** Removes a key, whose watch has to be cancelled outside the lock. */
  @GuardedBy("lock")
  private void forget(WatchedKey watched) {
    known.remove(watched.name(), watched);
    unused.remove(watched);
  }

  /** A watch has failed, and so do its listeners. */
  void end(WatchedKey watched, StoreException reason) {
    List<EntryListener> listeners;
    lock.lock();
    try {
      listeners = watched.removeAll();
      forget(watched);
    } finally {
      lock.unlock();
    }
    watched.cancel();
    listeners.forEach(listener -> listener.failed(explain.apply(reason)));
  }

  /** Fails every watch, present or future. */
  void close(StoreException reason) {
    List<WatchedKey> all;
    lock.lock();
    try {
      closed = reason;
      all = List.copyOf(known.values());
    } finally {
      lock.unlock();
    }
    all.forEach(watched -> end(watched, reason));
  }
}
