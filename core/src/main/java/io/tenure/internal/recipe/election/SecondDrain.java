package io.tenure.internal.recipe.election;

import io.tenure.LossReason;
import io.tenure.internal.concurrent.Stages;
import io.tenure.internal.queue.HeldLease;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.queue.Reprieve;
import io.tenure.spi.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// The wait for work that has outlasted the drain of a handover. The lease is lost, because nothing
/// else would stop that work, but the entry stays until the work has stopped or the time is up. The
/// loss itself ends most work, so only the timeout applies the loss policy.
public final class SecondDrain implements Reprieve {
  private final QueueContext context;
  private final HeldLease lease;
  private final CompletableFuture<Void> stopped;
  private final long waitNanos;
  private final BooleanSupplier isCalledByWork;
  private final BooleanSupplier isShuttingDown;
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private Scheduler.Cancellable timer = () -> {};
  private boolean isRunning;

  /// Prepares the wait.
  ///
  /// @param stopped completes when the work has stopped
  /// @param isCalledByWork recognizes the threads that end the wait by closing the lease
  /// @param isShuttingDown tells whether the application has begun to close, which no policy may
  ///   disturb
  SecondDrain(
      HeldLease lease,
      CompletableFuture<Void> stopped,
      long drainNanos,
      BooleanSupplier isCalledByWork,
      BooleanSupplier isShuttingDown) {
    this.context = lease.context;
    this.lease = lease;
    this.stopped = stopped;
    this.waitNanos = Math.max(drainNanos, context.config.safetyMarginNanos());
    this.isCalledByWork = isCalledByWork;
    this.isShuttingDown = isShuttingDown;
  }

  void begin() {
    isRunning = true;
    timer = context.after(waitNanos, this::timeOut);
    Stages.afterwards(stopped, () -> context.lane.execute(lease::removeEntries));
  }

  /// Runs an action when the time is up, even if the wait has ended earlier. Call this when the
  /// lease is lost. The timeout always comes first, so an action that gives work up cannot make it
  /// look as if that work had stopped in time.
  public Scheduler.Cancellable afterTimeout(Runnable action) {
    return context.after(
        waitNanos,
        () -> {
          timeOut();
          action.run();
        });
  }

  /// Runs an action on the lane when the wait has ended for any reason, and after the loss policy.
  void whenOver(Runnable action) {
    over.thenRun(() -> context.lane.execute(action));
  }

  private void timeOut() {
    if (!isRunning) {
      return;
    }
    if (stopped.isDone() || isShuttingDown.getAsBoolean()) {
      lease.removeEntries();
    } else {
      lease.lose(LossReason.AT_MOST_ELAPSED);
    }
  }

  @Override
  public boolean end() {
    boolean wasRunning = isRunning;
    isRunning = false;
    timer.cancel();
    over.complete(null);
    return wasRunning;
  }

  @Override
  public boolean isCalledByWork() {
    return isCalledByWork.getAsBoolean();
  }
}
