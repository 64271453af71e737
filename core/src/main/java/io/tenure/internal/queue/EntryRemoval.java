package io.tenure.internal.queue;

import static java.util.Objects.requireNonNull;

import io.tenure.internal.execution.Backoff;
import io.tenure.internal.queue.EntryMachine.Input;
import io.tenure.internal.session.LiveSession;
import io.tenure.internal.session.RetryGate;
import io.tenure.internal.session.SessionKeeper.SessionCloser;
import io.tenure.spi.Scheduler;
import io.tenure.spi.StoreException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Removes an entry from the store, with retries until that is definite or its session has ended.
 *
 * <p>An entry whose removal is refused blocks its queue for as long as its session is renewed. If
 * the permission is not restored soon, the session is retired. Belongs to the lane.
 */
final class EntryRemoval {
  private final QueueContext context;
  private final QueueEntry entry;
  private final LiveSession session;
  private final Supplier<CompletionStage<Boolean>> attempt;
  private @Nullable Backoff refusals;
  private RetryGate.@Nullable Request<Boolean> request;
  private Scheduler.Cancellable pause = () -> {};
  private Scheduler.Cancellable retirement = () -> {};
  private boolean ended;
  private boolean ambiguous;

  /**
   * Prepares a removal.
   *
   * @param attempt sends the request once; it is idempotent
   */
  EntryRemoval(QueueContext context, QueueEntry entry, Supplier<CompletionStage<Boolean>> attempt) {
    this.context = context;
    this.entry = entry;
    this.session = entry.session;
    this.attempt = attempt;
  }

  void begin() {
    context.removals.incrementAndGet();
    send();
  }

  private void send() {
    request = context.gate.send(this::request, attempt, found -> succeeded(), this::failed);
  }

  private String request() {
    return entry.what() + ": remove";
  }

  private void succeeded() {
    ambiguous |= requireNonNull(request).isAmbiguous();
    if (refusals != null) {
      context.problems.clear(problem());
    }
    entry.on(Input.REMOVED);
  }

  private void failed(StoreException e) {
    ambiguous |= requireNonNull(request).isAmbiguous();
    if (context.sessions.endedBy(session, e) || ended) {
      return;
    }
    context.problems.report(
        problem(),
        entry.what()
            + " is blocked by a released entry until session "
            + session
            + " ends: the store refuses the removal: "
            + e.getMessage());
    if (refusals == null) {
      refusals = context.backoff();
      retirement =
          context.after(context.config.renewEveryNanos(), () -> context.sessions.retire(session));
    }
    pause = context.retry(request(), refusals, e, this::send);
  }

  /**
   * The key of the problem, which is reported until the session is closed; see {@link
   * SessionCloser}.
   */
  private String problem() {
    return SessionCloser.problems(session.store) + entry.what();
  }

  /** Whether an attempt was not answered, so that it may still reach the store. */
  boolean isAmbiguous() {
    return ambiguous;
  }

  /** Stops retrying, because the entry is gone or its session has ended. */
  void end() {
    ended = true;
    pause.cancel();
    retirement.cancel();
    if (request != null) {
      request.cancel();
    }
    context.removals.decrementAndGet();
  }
}
