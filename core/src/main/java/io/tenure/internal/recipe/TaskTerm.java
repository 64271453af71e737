package io.tenure.internal.recipe;

import static java.util.Objects.requireNonNull;

import io.tenure.CoordinationEvent;
import io.tenure.CoordinationException;
import io.tenure.SingletonTask;
import io.tenure.internal.execution.Backoff;
import io.tenure.internal.queue.HeldLease;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.support.Causes;
import io.tenure.spi.ClientLog;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs the work of one term in its own thread. */
final class TaskTerm {
  private static final ClientLog log = ClientLog.of("io.tenure.LatchTask");

  /** What a term runs. */
  interface Work {
    void run(TaskTerm term) throws Exception;

    /** Whether it is doing something that ends by itself, and is not to be interrupted at once. */
    default boolean isFinishing() {
      return false;
    }
  }

  private final LatchTask task;
  private final QueueContext context;
  private final QueuedLatch latch;
  private final SingletonTask.OnFailure onFailure;
  private final Work work;
  final HeldLease lease;
  final long begunAtNanos;
  final CompletableFuture<Void> done = new CompletableFuture<>();
  volatile boolean stopping;
  private volatile @Nullable Thread thread;
  private boolean returnedEarly;

  /** When the present attempt began. Belongs to the work's thread. */
  private long attemptAtNanos;

  /** Whether the work still runs long after the term's end. Belongs to the lane. */
  boolean stuck;

  TaskTerm(
      LatchTask task,
      QueuedLatch latch,
      SingletonTask.OnFailure onFailure,
      Work work,
      HeldLease lease) {
    this.task = task;
    this.context = latch.context();
    this.latch = latch;
    this.onFailure = onFailure;
    this.work = work;
    this.lease = lease;
    this.begunAtNanos = context.ticker.read();
  }

  /** Calls the user's thread factory; not to be called in the lane. */
  void start() {
    requireNonNull(
            context.config.threadFactory().newThread(this::run), "the thread factory returned null")
        .start();
  }

  /** Whether the work may go on for a while after an orderly end has begun. */
  boolean isFinishing() {
    return work.isFinishing();
  }

  /** Interrupts the work. If the thread has not started yet, it checks {@link #isOn} first. */
  void interrupt() {
    Thread worker = thread;
    if (worker != null) {
      worker.interrupt();
    }
  }

  private void run() {
    thread = Thread.currentThread();
    context.dispatcher.callFor(
        latch, this::runWhileOn, () -> context.lane.execute(() -> task.finished(this)));
  }

  private void runWhileOn() {
    try {
      Backoff backoff = context.backoff();
      while (isOn() && !runOnce(backoff)) {
        Thread.interrupted();
      }
    } finally {
      context.problems.clear(staleToken());
      context.lane.execute(
          () -> {
            task.finished(this);
            if (returnedEarly) {
              task.returned(this);
            }
          });
    }
  }

  /** Whether the work is wanted: the lease is held, and no orderly end has begun. */
  boolean isOn() {
    return !stopping && lease.isHeld();
  }

  /** Runs the work; returns true if it need not run again in this term. */
  private boolean runOnce(Backoff backoff) {
    attemptAtNanos = context.ticker.read();
    context.lane.execute(task.failures::endIfQuiet);
    try {
      work.run(this);
      returnedEarly = isOn();
      return true;
    } catch (Throwable e) {
      // Everything that a user's work throws, including errors, is reported and handled by the
      // policy.
      if (isOn()) {
        report(e);
        return failed(e, backoff);
      }
      endedBy("the work", e);
      return true;
    }
  }

  /** Reports what work threw while its lease is held. */
  void report(Throwable e) {
    context.events.emit(new CoordinationEvent.TaskFailed(lease.name(), lease.token(), e));
    long lastedNanos = context.ticker.read() - attemptAtNanos;
    context.lane.execute(() -> task.failures.failed(e, lastedNanos));
    if (isStaleToken(e)) {
      String sentence =
          "'%s': a resource has seen a newer token than %s, but this lease is held, so the store was replaced or has lost data: stop the clients, run 'tenure generation raise', and start them again"
              .formatted(lease.name(), lease.token());
      context.problems.report(staleToken(), sentence);
      log.error("{}", sentence);
    }
  }

  private static boolean isStaleToken(Throwable e) {
    return Causes.chain(e).stream()
        .anyMatch(cause -> cause instanceof CoordinationException own && own.isStaleToken());
  }

  private String staleToken() {
    return "token of '" + lease.name() + "'";
  }

  /** A run of a scheduled job begins. */
  void runBegins() {
    attemptAtNanos = context.ticker.read();
  }

  /** A run of a scheduled job has succeeded. */
  void runSucceeded() {
    context.problems.clear(staleToken());
    context.lane.execute(task.failures::end);
  }

  /**
   * Logs what work threw after its term: usually an interrupt, or that a late write was refused.
   */
  void endedBy(String what, Throwable e) {
    if (e instanceof InterruptedException) {
      log.debug("task '{}' (token {}): {} was interrupted", lease.name(), lease.token(), what);
    } else {
      log.info(
          "task '{}' (token {}): {} ended with {}",
          lease.name(),
          lease.token(),
          what,
          Causes.describe(e));
    }
  }

  private boolean failed(Throwable cause, Backoff backoff) {
    switch (onFailure) {
      case RETRY -> {
        return !pause(backoff.nextNanos());
      }
      case RESIGN -> {
        latch.resignAsync();
        return true;
      }
      case FAIL -> {
        task.fail(cause);
        return true;
      }
    }
    throw new IllegalStateException("no such policy: " + onFailure);
  }

  /** Returns false if the term ended meanwhile. */
  private boolean pause(long nanos) {
    return pause(nanos, new CompletableFuture<Void>());
  }

  /** Like {@link #pause(long)}, but the pause also ends when the future completes. */
  boolean pause(long nanos, CompletableFuture<?> wake) {
    // Clear an interrupt that the failed work has left, since it would end the pause. The end of
    // the term is checked separately.
    Thread.interrupted();
    if (!isOn()) {
      return false;
    }
    try {
      context.await(wake, nanos);
      return true;
    } catch (InterruptedException e) {
      return isOn();
    }
  }
}
