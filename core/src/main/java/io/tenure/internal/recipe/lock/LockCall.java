package io.tenure.internal.recipe.lock;

import io.tenure.CoordinationException;
import io.tenure.DistributedLock;
import io.tenure.internal.queue.Contender;
import io.tenure.internal.queue.HeldLease;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.session.Failures;
import io.tenure.spi.ClientLog;
import io.tenure.spi.QueueName;
import io.tenure.spi.Scheduler;
import io.tenure.spi.StoreException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** One attempt to acquire a lock. */
final class LockCall implements Contender.Listener {
  private static final ClientLog log = ClientLog.of(DistributedLock.class);

  private final QueueContext context;
  private final WaitTimeout timeout;
  private final Contender contender;

  /**
   * Users must never see this future, because it completes on the lane, where their callbacks must
   * not run. If the lock is granted after the caller has cancelled this future, the lease is
   * released at once.
   */
  final CompletableFuture<Optional<HeldLease>> result = new CompletableFuture<>();

  private boolean settled;
  private boolean awaitsExpiry;
  private boolean isRefused;
  private Scheduler.Cancellable timer = () -> {};

  LockCall(QueueContext context, Contender.Terms terms, WaitTimeout timeout) {
    this.context = context;
    this.timeout = timeout;
    this.contender = new Contender(context, terms, this);
  }

  void begin() {
    if (context.resources.isClosed()) {
      settle(Failures.closed(what()));
      return;
    }
    if (!timeout.waits() && context.localQueues.isBusy(contender.terms)) {
      settle(Optional.empty());
      return;
    }
    if (timeout != WaitTimeout.NONE) {
      timer = context.after(timeout.nanos(), this::timeOutAfterQuarantine);
    }
    contender.enter();
  }

  private String what() {
    return contender.terms.what();
  }

  /** Times out unless a quarantine that the user waits out has used up a part of the timeout. */
  private void timeOutAfterQuarantine() {
    context.afterQuarantine(
        since -> {
          long leftNanos = since.map(it -> timeout.nanos() - it.toNanos()).orElse(0L);
          if (settled || awaitsExpiry) {
            return;
          }
          if (leftNanos > 0) {
            timer = context.after(leftNanos, this::timeOutAfterQuarantine);
          } else {
            timeOut();
          }
        });
  }

  private void timeOut() {
    if (settled) {
      return;
    }
    long waitedNanos = contender.waitedNanos();
    StoreException failure = contender.failure();
    boolean unanswered = contender.isUnanswered() && context.isOutage(timeout.nanos(), failure);
    warnIfHolderSeemsDead();
    contender.leave();
    if (unanswered) {
      settle(Failures.unanswered(what(), waitedNanos, failure));
    } else {
      settle(Optional.empty());
    }
  }

  private void warnIfHolderSeemsDead() {
    if (timeout.waits()
        && contender.isAdmitted()
        && !context.hasWarnedOfDeadHolder
        && pendingExpiryNanos() > 0) {
      context.hasWarnedOfDeadHolder = true;
      log.warn(
          "the wait for {} has timed out, and the holder seems to be dead. On this store, a client"
              + " has to watch a dead holder for a whole TTL. A program that exits sooner should"
              + " end with tryAcquire() without a timeout, which waits for that time",
          what());
    }
  }

  /** Stops waiting, because the caller has cancelled or otherwise completed its future. */
  void abandon() {
    if (!settled) {
      settled = true;
      timer.cancel();
      contender.leave();
    }
  }

  @Override
  public void granted(HeldLease granted) {
    settled = true;
    timer.cancel();
    // Cut the contender's reference to this LockCall. The contender lives as long as the lease, and
    // the caller's lease handle can be reached through this LockCall. With the reference in place,
    // a handle that the caller has dropped would never be garbage-collected, so LeakDetector could
    // not report the leak.
    contender.detach();
    if (!result.complete(Optional.of(granted))) {
      granted.release();
    }
  }

  @Override
  public boolean blocked() {
    if (timeout.waits() || awaitsExpiry) {
      return true;
    }
    long expiryNanos = pendingExpiryNanos();
    awaitsExpiry = expiryNanos > 0;
    if (awaitsExpiry) {
      timer.cancel();
      timer = context.after(expiryNanos, this::timeOut);
    } else {
      isRefused = true;
    }
    return awaitsExpiry;
  }

  /**
   * Reports a refusal only when its entry is gone, because that entry could refuse the caller's
   * next attempt. If the store does not confirm the removal, the timer reports the refusal.
   */
  @Override
  public void left() {
    if (isRefused && !settled) {
      settle(Optional.empty());
    }
  }

  private long pendingExpiryNanos() {
    long nanos = 0;
    for (QueueName queue : contender.terms.queues()) {
      nanos = Math.max(nanos, context.store.pendingExpiry(queue).toNanos());
    }
    return nanos;
  }

  @Override
  public boolean isSingleAttempt() {
    return !timeout.waits();
  }

  @Override
  public void taken() {
    settle(Optional.empty());
  }

  @Override
  public void refused(CoordinationException e) {
    settle(e);
  }

  private void settle(Optional<HeldLease> none) {
    settled = true;
    timer.cancel();
    result.complete(none);
  }

  private void settle(CoordinationException e) {
    settled = true;
    timer.cancel();
    result.completeExceptionally(e);
  }

  @Override
  public void clientClosing() {
    if (!settled) {
      contender.leave();
      settle(Failures.closed(what()));
    }
  }
}
