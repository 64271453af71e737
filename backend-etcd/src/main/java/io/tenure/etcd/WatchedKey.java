package io.tenure.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.tenure.Subscription;
import io.tenure.spi.EntryListener;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.EntrySubscription;
import io.tenure.spi.QueueName;
import io.tenure.spi.StoreException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A watched key, with its listeners and its known deletions. Entry ids are reused, so several
 * entries may follow each other under one key, each with its own create revision.
 *
 * <p>The key is read after the watch has begun, so that the read covers all events from before the
 * watch. The lock of {@link EntryWatches} guards the state of this class.
 */
final class WatchedKey extends Watch {
  /**
   * The parts from which a watched key is built. Storing them instead of the full key saves memory,
   * because the queue entry already holds the same objects.
   */
  record Name(QueueName queue, String kind, String id) {}

  private final EntryWatches entryWatches;
  private final Name name;
  private List<Member> listeners = List.of();

  /** Every entry under this key whose create revision is below this value is known to be gone. */
  private long oldest;

  private long revoked;

  /**
   * The latest {@linkplain EntrySpec#wake wake mark}, a number that an operator writes into an
   * entry's payload to signal a command. {@link #woken} holds the create revision of that entry.
   */
  private long wakeMark;

  private long woken;

  WatchedKey(EntryWatches entryWatches, Name name) {
    this.entryWatches = entryWatches;
    this.name = name;
  }

  Name name() {
    return name;
  }

  @Override
  WatchCreateRequest request() {
    return entryWatches.request(name);
  }

  @Override
  void begun() {
    entryWatches.read(this);
  }

  @Override
  void happened(List<Event> events) {
    entryWatches.happened(this, events);
  }

  @Override
  void broken(StoreException reason) {
    entryWatches.end(this, reason);
  }

  void read(RangeResponse found) {
    if (found.getKvsCount() == 0) {
      goneBefore(found.getHeader().getRevision() + 1);
    } else {
      // A key holds one entry at a time, so every entry with a lower create revision than the
      // current entry is gone.
      goneBefore(found.getKvs(0).getCreateRevision());
      written(found.getKvs(0));
    }
  }

  void read(ByteString key, Event event) {
    if (!event.getKv().getKey().equals(key)) {
      return;
    }
    if (event.getType() == Event.EventType.DELETE) {
      goneBefore(event.getKv().getModRevision());
    } else {
      written(event.getKv());
    }
  }

  private void goneBefore(long revision) {
    oldest = Math.max(oldest, revision);
  }

  private void written(KeyValue entry) {
    byte[] payload = entry.getValue().toByteArray();
    if (EntrySpec.isRevoked(payload)) {
      revoked = entry.getCreateRevision();
    } else if (EntrySpec.wakeMark(payload) != 0) {
      wakeMark = EntrySpec.wakeMark(payload);
      woken = entry.getCreateRevision();
    }
  }

  boolean isUnused() {
    return listeners.isEmpty();
  }

  /** Adds a listener for the entry that was created under this key at the given revision. */
  Subscription add(long created, EntryListener listener) {
    Member added = new Member(created, listener);
    listeners =
        listeners.isEmpty()
            ? List.of(added)
            : Stream.concat(listeners.stream(), Stream.of(added)).toList();
    return added;
  }

  List<EntryListener> removeAll() {
    return remove(it -> true);
  }

  /**
   * Removes and returns the listeners whose entries are known to be gone. The other listeners stay,
   * because etcd's watch will report the deletion of their entries once the key has been read.
   */
  List<EntryListener> removeGone() {
    return remove(it -> it.created < oldest);
  }

  private List<EntryListener> remove(Predicate<Member> condition) {
    List<Member> removed = listeners.stream().filter(condition).toList();
    if (!removed.isEmpty()) {
      listeners = listeners.stream().filter(condition.negate()).toList();
    }
    return List.copyOf(removed);
  }

  /** Returns the listeners whose entry is revoked. */
  List<EntryListener> revoked() {
    return List.copyOf(listeners.stream().filter(it -> it.created == revoked).toList());
  }

  /**
   * Returns a task that reports the latest {@linkplain EntrySpec#wake wake mark}, an operator's
   * signal that a command is waiting, to the listeners of the marked entry. The caller runs the
   * task without holding the lock.
   */
  Runnable wakeUp() {
    long mark = wakeMark;
    List<Member> marked = listeners.stream().filter(it -> it.created == woken).toList();
    return () -> marked.forEach(listener -> listener.woken(mark));
  }

  /**
   * A listener for one of the entries that follow each other under this key. The create revision
   * identifies the entry.
   */
  private final class Member extends EntrySubscription {
    private final long created;

    Member(long created, EntryListener listener) {
      super(listener);
      this.created = created;
    }

    @Override
    protected void unregister() {
      entryWatches.update(WatchedKey.this, () -> remove(it -> it == this));
    }
  }
}
