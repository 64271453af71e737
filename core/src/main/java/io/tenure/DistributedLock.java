package io.tenure;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A lock that at most one client of a namespace holds at a time. {@link #sharedBy} and {@link
 * #shared} return views for several holders.
 *
 * <p>It is not a {@link java.util.concurrent.locks.Lock}: a lease can be lost, has a token, is not
 * bound to a thread, and is not reentrant (pass the lease on instead).
 *
 * <p>The callers of one client are served in the order of their arrival. Different clients take
 * turns, so no caller starves. There is no global order: callers that wait behind their own client
 * are not in the store yet, so a later caller of another client can pass them.
 *
 * <p>An uncontended acquire takes one round trip and one quorum write. Waiters use a watch and do
 * not poll. A waiter that gives up, for any reason, leaves the queue and is never granted the lock
 * later.
 *
 * <p>Thread-safe. Obtained from {@link CoordinationClient#lock}; there is nothing to close.
 */
public interface DistributedLock {
  /**
   * Work that runs under a lease, in the thread that has called {@link #withLease}.
   *
   * @param <T> the type of the result
   * @param <X> the checked exception that the work may throw
   */
  @FunctionalInterface
  interface Work<T extends @Nullable Object, X extends Exception> {
    /**
     * Does the work.
     *
     * @param lease the lease, with the token for guarded writes; the work need not close it
     * @return the result, which may be null
     * @throws X if the work fails
     */
    T run(Lease lease) throws X;
  }

  /**
   * Returns the lock's name.
   *
   * @return as the user gave it
   */
  String name();

  /**
   * Waits for the lock without a timeout, also through store outages and lost sessions, which are
   * reported as events. Does I/O. A lock is not reentrant: a holder that calls this again
   * deadlocks.
   *
   * @return the lease, held at the moment of return
   * @throws InterruptedException if the thread is interrupted; nothing is held and no entry is left
   * @throws BackendRefusedException if the store refuses permanently, for example for missing
   *     permissions
   * @throws ClientClosedException if the client is or becomes closed
   */
  Lease acquire() throws InterruptedException;

  /**
   * Tries once, without waiting for other holders. Does I/O. On PostgreSQL and Kubernetes, where
   * nothing expires by itself, it waits for about a TTL if a holder seems to be dead.
   *
   * @return the lease, or empty if another entry is ahead
   * @throws InterruptedException if the thread is interrupted; nothing is held and no entry is left
   * @throws BackendUnavailableException if the store did not answer within the request timeout
   * @throws BackendRefusedException if the store refuses for good
   * @throws ClientClosedException if the client is or becomes closed
   */
  Optional<Lease> tryAcquire() throws InterruptedException;

  /**
   * Waits for the lock for a limited time. Does I/O.
   *
   * <p>A timeout may be shorter than one request to a healthy store. If no answer has come by then,
   * the result is empty, unless a request has failed or the timeout is as long as the request
   * timeout.
   *
   * @param timeout how long to wait; zero is the same as {@link #tryAcquire()}
   * @return the lease, or empty if it was not granted in that time
   * @throws InterruptedException if the thread is interrupted; nothing is held and no entry is left
   * @throws BackendUnavailableException if the store has not answered in that time, and that is a
   *     failure as described above
   * @throws BackendRefusedException if the store refuses for good
   * @throws ClientClosedException if the client is or becomes closed
   * @throws IllegalArgumentException if {@code timeout} is negative
   */
  Optional<Lease> tryAcquire(Duration timeout) throws InterruptedException;

  /**
   * Waits for the lock like {@link #acquire()}, runs the work, and releases the lease however the
   * work ends. This does not guarantee that the lease is held until the work returns, so guard the
   * work's writes with the token.
   *
   * @param work runs once, in the calling thread
   * @param <T> the type of the result
   * @param <X> the checked exception that the work may throw
   * @return the work's result
   * @throws InterruptedException if the thread is interrupted before the grant
   * @throws X if the work throws it
   */
  default <T extends @Nullable Object, X extends Exception> T withLease(Work<T, X> work)
      throws InterruptedException, X {
    requireNonNull(work, "work");
    try (Lease lease = acquire()) {
      return work.run(lease);
    }
  }

  /**
   * Waits for the lock without blocking the caller, starts the work, and releases the lease when
   * the work's stage has completed or the work has thrown.
   *
   * <p>To give up, cancel the returned future or call {@code orTimeout} on it. Before the grant,
   * that withdraws the request, and the work never starts. After the grant, the work is not
   * cancelled, and the lease is released only when the work's stage has completed.
   *
   * @param work called once at most, on the client's executor. Its stage must not complete before
   *     the work has ended
   * @param <T> the type of the result
   * @return the outcome of the work, after the release; fails like {@link #acquire()}
   */
  default <T extends @Nullable Object> CompletableFuture<T> withLeaseAsync(
      Function<? super Lease, ? extends CompletionStage<T>> work) {
    requireNonNull(work, "work");
    return ScopedWork.start(acquireAsync(), work);
  }

  /**
   * Waits for the lock without blocking the caller. Cancelling the returned future leaves the
   * queue; if the lease was granted at that very moment, it is released. If the lease ends before
   * the executor delivers it, the call waits for the lock again.
   *
   * <p><b>Prefer {@link #withLeaseAsync}.</b> A timeout or a cancellation of a <em>derived</em>
   * stage, as in {@code acquireAsync().thenAccept(work).orTimeout(…)}, does not reach this future.
   * The lock is then granted, nobody closes the lease, and it stays held until the client closes.
   * Reactor's {@code usingWhen} and Kotlin's {@code await()} can drop a lease in the same way.
   *
   * @return the lease, completed on the client's executor; fails like {@link #acquire()}
   */
  CompletableFuture<Lease> acquireAsync();

  /**
   * Tries once without blocking the caller.
   *
   * @return the lease or empty, completed on the client's executor; fails like {@link
   *     #tryAcquire()}
   */
  CompletableFuture<Optional<Lease>> tryAcquireAsync();

  /**
   * Waits for a limited time without blocking the caller. Cancelling the future leaves the queue.
   *
   * @param timeout how long to wait
   * @return the lease or empty, completed on the client's executor; fails like {@link
   *     #tryAcquire(Duration)}
   * @throws IllegalArgumentException if {@code timeout} is negative
   */
  CompletableFuture<Optional<Lease>> tryAcquireAsync(Duration timeout);

  /**
   * Returns a view of this lock whose leases several clients can hold at once: a semaphore.
   *
   * <p><b>The holders do not fence each other.</b> Their tokens are {@linkplain
   * FencingToken#isShared shared}: a resource can refuse a former holder after an exclusive one
   * only. Every acquisition takes a permit, even if the same client already has a permit. If views
   * of one lock disagree on the number, the smallest one among the holders and waiters ahead
   * applies; {@link CoordinationClient#lock} itself counts as 1.
   *
   * @param holders how many leases there are at most, 1 to 9,999,999; 1 makes them exclusive
   * @return the view; other views of the same lock compete with it
   * @throws IllegalArgumentException if {@code holders} is out of that range
   */
  DistributedLock sharedBy(int holders);

  /**
   * Returns the read side of this lock: any number of its leases can be held at once, but not
   * together with an exclusive one.
   *
   * <p><b>The holders do not fence each other</b>; their tokens are {@linkplain
   * FencingToken#isShared shared}. A waiting writer keeps later readers waiting, so that neither
   * side starves. A lease cannot be upgraded: release it, and acquire the lock itself.
   *
   * @return the view; this lock is its write side
   */
  DistributedLock shared();

  /**
   * Returns a view of this lock whose leases end after a limit, for work that must fit into it. A
   * lease that is not closed by then blocks the name for another tenth of the limit, at most for
   * the safety margin. In that time its holder has to stop.
   *
   * <p>The limit counts from the grant. When it passes, the lease ends with {@link
   * LossReason#AT_MOST_ELAPSED}: the loss policy acts and the loss is reported first, and the entry
   * is removed after that, so that the next grant comes after the report. If this process dies or
   * is disconnected, the lease ends with the session's TTL, as usual. The limit may be shorter or
   * longer than the TTL.
   *
   * @param limit how long a lease may last, 1 ms or more
   * @return the view; other views of the same lock compete with it as usual
   * @throws IllegalArgumentException if {@code limit} is shorter than that
   */
  DistributedLock atMostFor(Duration limit);

  /**
   * Returns a view of this lock with another loss policy than the client's.
   *
   * @param policy what happens when a lease is lost
   * @return the view
   */
  DistributedLock onLoss(LossPolicy policy);

  /**
   * Reads the current holder of the lock, linearizably. Needs no session. The result may be
   * outdated when it is returned: to act as the holder, use a {@link Lease}. On ZooKeeper it may
   * miss the newest changes while a replaced leader has not noticed that yet. Does I/O and blocks
   * for at most the request timeout.
   *
   * @return the holder with its token, or empty
   * @throws InterruptedException if the thread is interrupted
   * @throws BackendUnavailableException if the store did not answer within the request timeout
   */
  Optional<Candidate> holder() throws InterruptedException;

  /**
   * Reads the current holder of the lock without blocking.
   *
   * @return the holder or empty, completed on the client's executor; fails like {@link #holder()}
   */
  CompletableFuture<Optional<Candidate>> holderAsync();
}
