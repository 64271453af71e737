package io.tenure;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * A reentrant {@link Lock} that keeps a {@link Lease} for the thread that has locked it. Instances
 * come from {@link DistributedLock#asLock()}, and are thread-safe.
 *
 * <pre>{@code
 * LeaseLock lock = client.lock("accounts/42").asLock();
 * if (lock.tryLock(200, MILLISECONDS)) {
 *   try {
 *     transfer(lock.lease().token());
 *   } finally {
 *     lock.unlock();
 *   }
 * }
 * }</pre>
 *
 * <p><b>A hold</b> lasts from a thread's first successful call to its last {@link #unlock()}. Only
 * those two calls do I/O. All instances of one client for one name share the thread's hold, so
 * another method can unlock by name. The {@code atMostFor} and {@code onLoss} of the first call
 * apply. An inner call shares a hold that is at least as strict as its own view, and otherwise
 * throws an {@link IllegalStateException}: a writer may read, but a reader may not write.
 *
 * <p><b>Holds are not shared with {@link DistributedLock#acquire()} or {@code @WithLock}.</b>
 * Nesting one of those and this lock for the same name deadlocks.
 *
 * <p><b>The lease can be lost during a hold</b>, so guard your writes with its token. Locking again
 * then throws a {@link LeaseLostException}, and does not count. The thread has to unlock before it
 * can get a new lease, even if the lease has ended at its time limit.
 *
 * <p>A call that asks the store throws a {@link BackendRefusedException} if the store refuses
 * permanently, and a {@link ClientClosedException} if the client is or becomes closed.
 */
public interface LeaseLock extends Lock {
  /**
   * Waits for the lock without a timeout, also through outages of the store. An interrupt costs the
   * thread its place in the queue, but does not end the wait, and the interrupt flag stays set.
   */
  @Override
  void lock();

  /**
   * Waits for the lock like {@link #lock()}, until the thread is interrupted.
   *
   * @throws InterruptedException if the thread is interrupted; the call does not count
   */
  @Override
  void lockInterruptibly() throws InterruptedException;

  /**
   * Takes the lock if it is free. This method waits for the store's answer, even if the thread is
   * interrupted, but never for a holder or for its TTL.
   *
   * <p>If the call returns false because of a dead holder, the lock becomes free for this client
   * within two TTLs plus 20 seconds, provided that this client stays open. <b>A program that exits
   * sooner should use {@link DistributedLock#tryAcquire()}</b>, because on some stores only a
   * running client can end a dead holder's session.
   *
   * @return false only if another thread of this client is ahead, or the store has said that
   *     another holder or waiter is. A holder that has lost its lease counts until its entry is
   *     removed
   * @throws BackendUnavailableException if the store did not answer within the request timeout, or
   *     is in quarantine. With {@code waitOutQuarantine}, the call waits for the quarantine's end
   */
  @Override
  boolean tryLock();

  /**
   * Takes the lock like {@link #tryLock()}, but waits for other holders for a limited time. The
   * call waits for the store's first answer even if that takes longer.
   *
   * @param time how long to wait for other holders; zero or less means not to wait for them
   * @param unit the unit of {@code time}
   * @return as for {@link #tryLock()}. A call that takes over the place of a thread that gave up
   *     also takes over the store's last answer, so on a store whose clients poll it can return
   *     false for a lock that has been free for up to 400 ms
   * @throws InterruptedException if the thread is interrupted; the call does not count
   * @throws BackendUnavailableException as for {@link #tryLock()}, but not before {@code time} has
   *     passed, unless {@link ClientBuilder#maxWaitingInOutage} ends the call
   */
  @Override
  boolean tryLock(long time, TimeUnit unit) throws InterruptedException;

  /**
   * Undoes one successful call of this thread. The last unlock ends the hold, and {@linkplain
   * Lease#close() closes} its lease.
   *
   * @throws LeaseLostException if this is the last unlock, and the lease had already ended. The
   *     hold is over all the same
   * @throws IllegalMonitorStateException if this thread has no hold
   */
  @Override
  void unlock();

  /**
   * Returns the lease of this thread's hold. Leave it to {@link #unlock()} to close the lease.
   *
   * @return the lease, which may have been lost
   * @throws IllegalMonitorStateException if this thread has no hold
   */
  Lease lease();

  /**
   * Returns how often this thread still has to unlock. A loss of the lease does not change the
   * count, so ask the {@link #lease()} whether it is still held.
   *
   * @return zero if this thread has no hold
   */
  int holdCount();

  /**
   * Always throws, because conditions are not supported.
   *
   * @throws UnsupportedOperationException always
   */
  @Override
  default Condition newCondition() {
    throw new UnsupportedOperationException("a distributed lock has no conditions");
  }
}
