package io.tenure;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A lock that at most one client of a namespace holds at a time, served in arrival order. {@link
 * #sharedBy} and {@link #shared} return views for several holders.
 *
 * <p>It is not a {@link java.util.concurrent.locks.Lock}: a lease can be lost, has a token, is not
 * bound to a thread, and is not reentrant (pass it on instead). Callers of one client that want the
 * same name queue up inside the client, in order, so that it has one entry in the store.
 *
 * <p>An uncontended acquire takes one round trip and one quorum write. Waiters use a watch and do
 * not poll. A waiter that gives up, for any reason, leaves the queue and is never granted the lock
 * later.
 *
 * <p>Thread-safe. Obtained from {@link CoordinationClient#lock}; there is nothing to close.
 */
public interface DistributedLock {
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
   * Waits for the lock without blocking the caller. Cancelling the future leaves the queue; if the
   * lease was granted at that very moment it is released.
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
   * only. Waiters are served in their order of arrival, and every acquisition takes a permit, also
   * of the same client. If views of one lock disagree on the number, the smallest one among the
   * holders and waiters ahead applies; {@link CoordinationClient#lock} itself counts as 1.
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
