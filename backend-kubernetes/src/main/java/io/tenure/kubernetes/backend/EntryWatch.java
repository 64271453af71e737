package io.tenure.kubernetes.backend;

import io.tenure.Subscription;
import io.tenure.spi.Entry;
import io.tenure.spi.EntryListener;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.StoreException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Follows one entry until it is gone. */
final class EntryWatch implements Subscription {
  private final Entry entry;
  private final long fromVersion;
  private final EntryListener listener;
  private final CompletableFuture<Subscription> following = new CompletableFuture<>();
  private final AtomicBoolean over = new AtomicBoolean();

  /** Used by one delivery at a time. */
  private boolean revoked;

  private EntryWatch(Entry entry, long fromVersion, EntryListener listener) {
    this.entry = entry;
    this.fromVersion = fromVersion;
    this.listener = listener;
  }

  static EntryWatch start(
      WatchStream watchStream, Entry entry, long fromVersion, EntryListener listener) {
    EntryWatch watch = new EntryWatch(entry, fromVersion, listener);
    // Ends at once if the entry is gone already.
    watch.following.complete(watchStream.follow(watch::accept));
    return watch;
  }

  private void accept(Snapshot snapshot) {
    if (snapshot.version() < fromVersion || over.get()) {
      return;
    }
    try {
      Optional<StoredEntry> stored = snapshot.annotations().queue(entry.queue().path()).find(entry);
      if (stored.isEmpty()) {
        if (end()) {
          listener.deleted();
        }
      } else if (!revoked && EntrySpec.isRevoked(Encoding.decode(stored.get().payload()))) {
        revoked = true;
        listener.revoked();
      }
    } catch (StoreException e) {
      if (end()) {
        listener.failed(e);
      }
    }
  }

  private boolean end() {
    boolean first = !over.getAndSet(true);
    if (first) {
      following.thenAccept(Subscription::close);
    }
    return first;
  }

  @Override
  public void close() {
    end();
  }
}
