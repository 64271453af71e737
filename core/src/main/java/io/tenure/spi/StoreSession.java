package io.tenure.spi;

import io.tenure.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A session in the store, which entries are bound to.
 *
 * <p>The entries of a session that was not renewed within its TTL are deleted: by the store or,
 * where the store's own session may go on, as on ZooKeeper, by the backend. The backend returns for
 * how long an answered request guarantees the session, and the core counts that from the moment
 * <em>before</em> it sent the request.
 */
public interface StoreSession {
  /**
   * Returns the store's name for this session.
   *
   * @return never empty
   */
  String id();

  /**
   * Returns the time to live as the store granted it.
   *
   * @return positive
   */
  Duration ttl();

  /**
   * Returns for how long the opening of this session guarantees it: the store keeps its entries at
   * least until the call of {@link StoreConnection#openSession()} plus this duration.
   *
   * @return positive
   */
  Duration validityFromOpen();

  /**
   * Renews the session and proves that it exists. May be called again while an earlier one is
   * unanswered; the store need not answer in order.
   *
   * @return for how long this heartbeat guarantees the session: the store keeps its entries at
   *     least until the call of {@code heartbeat()} plus this duration. It may differ from call to
   *     call, and may be zero if the call proved nothing new
   */
  CompletionStage<Duration> heartbeat();

  /**
   * Reports the end of the session without a request, for example because the store's client was
   * closed or notified of the expiry. The core then ends every lease of the session at once,
   * instead of at the next heartbeat.
   *
   * @return completes with the reason, whose outcome is {@link StoreException.Outcome#SESSION_GONE}
   *     or {@link StoreException.Outcome#STORE_REGRESSED}; never fails. By default it never
   *     completes, and only requests report the end of the session
   */
  default CompletionStage<StoreException> ended() {
    return new CompletableFuture<>();
  }

  /**
   * Adds an entry at the end of a queue: one round trip and one quorum write. Idempotent on the
   * entry's id within this session, so a request whose answer was lost is sent again.
   *
   * @param queue the queue, created if it does not exist
   * @param spec the entry
   * @return the new entry, and those ahead of it
   */
  CompletionStage<Enqueued> enqueue(QueueName queue, EntrySpec spec);

  /**
   * Adds an entry at the end of each of several queues, all or none: one round trip and one quorum
   * write. Idempotent like {@link #enqueue}. If only a part of the entries still exists when it is
   * repeated, that part is removed. Then all are created again, or the request fails as not done.
   *
   * @param specs the entries by their queues, 2 to 16
   * @return the answer for each queue, in the map's order. All new entries have the same revision.
   *     By default the store refuses this
   */
  default CompletionStage<List<Enqueued>> enqueueAll(Map<QueueName, EntrySpec> specs) {
    return CompletableFuture.failedFuture(
        new StoreException(
            StoreException.Outcome.REFUSED, "this store cannot create several entries at once"));
  }

  /**
   * Removes an entry of this session: one round trip and one quorum write. No other entry is
   * removed, not even a later one with the same id.
   *
   * @param own the entry, as {@link #enqueue} answered it
   * @return completes when it is definitely gone: with false if the store reports that it was gone
   *     already, which it need not do
   */
  CompletionStage<Boolean> remove(Entry own);

  /**
   * Removes an entry of this session like {@link #remove}. It has waited, and is at the head of its
   * queue now. A backend may record that for the next waiter; see {@link RemovedHeads}.
   *
   * @param own the entry
   * @return as for {@link #remove}
   */
  default CompletionStage<Boolean> removeHead(Entry own) {
    return remove(own);
  }

  /**
   * Finds and removes an entry of this session for which an enqueue was never answered, also if a
   * repeated one was. After the answer, the store does not apply earlier requests for the entry,
   * even if they arrive later. The core knows which entries these are, so {@link #remove} need not.
   *
   * @param queue the queue
   * @param entryId the entry's id
   * @return true if it was there and is gone, false if it was not there; either is definite
   */
  CompletionStage<Boolean> withdraw(QueueName queue, String entryId);

  /**
   * Replaces the payload of an entry of this session, but not its position and revision.
   *
   * @param own the entry
   * @param payload the new payload
   * @return completes when it is done; fails with {@link StoreException.Outcome#NOT_DONE} if the
   *     entry is gone
   */
  CompletionStage<@Nullable Void> update(Entry own, byte[] payload);

  /**
   * Watches any entry until it is deleted. Costs the store no write, and reports no other entries.
   *
   * @param entry the entry
   * @param fromVersion the version of the view that contained the entry; a later deletion is not
   *     missed
   * @param listener gets the end of the watch, unless it was closed before
   * @return closes the watch, without blocking
   */
  Subscription watch(Entry entry, long fromVersion, EntryListener listener);

  /**
   * Watches an entry of this session like any other, and also reports its revocation and its
   * {@linkplain EntryListener#woken wake-ups}.
   *
   * @param own the entry
   * @param fromVersion as for {@link #watch}
   * @param listener also gets the revocation, if there is one. By default it need not, and an
   *     operator can only delete entries
   * @return closes the watch, without blocking
   */
  default Subscription watchOwn(Entry own, long fromVersion, EntryListener listener) {
    return watch(own, fromVersion, listener);
  }

  /**
   * Reads a queue in which an entry of this session waits, after an entry ahead of it has departed.
   *
   * <p>The view is that of any moment since one's own entry was enqueued. So it shows everything
   * that is still ahead. It may lack entries that came later, and show some that have departed
   * since.
   *
   * @param own the entry
   * @param predecessor the entry directly ahead of it in an earlier view, which may be gone
   * @param connection the connection of this session
   * @return the view, by default a linearizable one of the whole queue
   */
  default CompletionStage<QueueView> readAgain(
      Entry own, Entry predecessor, StoreConnection connection) {
    return connection.read(own.queue(), Detail.NAMES);
  }

  /**
   * Writes cells atomically, all or none.
   *
   * @param guard an entry of this session that must still exist for the write to be applied; empty
   *     for an unguarded write that only binds ephemeral cells to this session
   * @param writes at least one, at most {@link Traits#maxWritesAtOnce()}, no key twice
   * @return how it ended
   */
  CompletionStage<WriteOutcome> write(Optional<Entry> guard, List<Mutation> writes);

  /**
   * Ends the session with its watches, and deletes its entries and ephemeral cells, best effort:
   * the rest is deleted when the TTL has passed. Idempotent.
   *
   * @return completes when the store has confirmed it, or fails
   */
  CompletionStage<@Nullable Void> close();
}
