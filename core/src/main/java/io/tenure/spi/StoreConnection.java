package io.tenure.spi;

import io.tenure.Subscription;
import io.tenure.Versioned;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A store, as one client sees it: queues of session-bound entries, and versioned cells.
 *
 * <p>No method but {@link #close()} blocks. Stages and callbacks may come on any thread, the
 * caller's included, and the core never blocks that thread. Stages fail with a {@link
 * StoreException}. A connection sets a timeout on each of its requests; it does not retry a write
 * whose outcome is unknown.
 *
 * <p>It exists as long as its client and reconnects after every outage of the store.
 */
public interface StoreConnection extends AutoCloseable {
  /**
   * Opens a session. The newest one serves new requests. Earlier ones may still be open, until they
   * are closed or while leases need them.
   *
   * @return the session; after a failure, anything left in the store expires within a TTL
   */
  CompletionStage<StoreSession> openSession();

  /**
   * Reads a queue. The view is linearizable: it contains every entry whose enqueue had been
   * answered before this call.
   *
   * @param queue the queue; one that does not exist reads as empty
   * @param detail how much of each entry to show
   * @return the view
   */
  CompletionStage<QueueView> read(QueueName queue, Detail detail);

  /**
   * Follows a queue: the present view, then a view after each change. Views may skip states when
   * changes are quick, but the last state is always shown.
   *
   * @param queue the queue
   * @param detail how much of each entry to show
   * @param onView takes each view, one at a time
   * @param onEnd called once if the watch ended without being closed; the core then starts a new
   *     one
   * @return closes the watch
   */
  Subscription watch(
      QueueName queue, Detail detail, Consumer<QueueView> onView, Consumer<Throwable> onEnd);

  /**
   * Reads a cell, linearizably.
   *
   * @param key the cell's path
   * @return the value and version, or empty
   */
  CompletionStage<Optional<Versioned>> get(String key);

  /**
   * Writes cells atomically: all or none.
   *
   * @param writes at least one, at most {@link Traits#maxWritesAtOnce()}, none of them ephemeral,
   *     no key twice
   * @return how it ended; never {@link WriteOutcome.HolderGone}
   */
  CompletionStage<WriteOutcome> write(List<Mutation> writes);

  /**
   * Returns how much one atomic write of several cells may contain.
   *
   * @return the bytes of all new and expected values together, by default 256 KiB, and at least 64
   *     KiB
   */
  default int maxBytesAtOnce() {
    return 256 * 1024;
  }

  /**
   * Tells whether the last enqueue into a queue has found a session that seems to be dead, on a
   * store where only clients that wait end sessions. A single attempt to acquire then waits to make
   * sure: there may be no other clients. Does no I/O.
   *
   * @param queue the queue
   * @return how long it may take until that session is ended; zero if there is none, as by default
   */
  default Duration pendingExpiry(QueueName queue) {
    return Duration.ZERO;
  }

  /**
   * Returns the problems that the backend has noticed and that no request reports, such as a risky
   * setting. The client lists them in its {@link io.tenure.Health}. Does no I/O, and is called on
   * any thread.
   *
   * @return one sentence for each problem; none by default
   */
  default List<String> problems() {
    return List.of();
  }

  /**
   * Lists the queues in a directory, for operators.
   *
   * @param directory the path of the queues without their last segment: {@code prod/billing/lock}
   * @return the last segments of all queues that have entries, in any order; may include foreign
   *     keys
   */
  CompletionStage<List<String>> queues(String directory);

  /**
   * Replaces the payload of an entry of any session, or deletes the entry, for operators. Its
   * position, revision and session stay the same.
   *
   * @param entry the entry, as {@link #read} returned it
   * @param payload the new payload; empty to delete the entry
   * @return false if the entry is gone
   */
  CompletionStage<Boolean> change(Entry entry, Optional<byte[]> payload);

  /**
   * Ends the remaining sessions and watches, and closes the connection's own resources; a store
   * client of the application stays open. Idempotent, blocks for a bounded time, never throws.
   */
  @Override
  void close();
}
