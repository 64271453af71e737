package io.tenure.internal.queue;

import static java.util.Objects.requireNonNull;

import io.tenure.internal.execution.Backoff;
import io.tenure.internal.session.LiveSession;
import io.tenure.internal.session.RetryGate;
import io.tenure.internal.session.SessionContext;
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
  private final SessionContext context;
  private final Supplier<String> what;
  private final Runnable removed;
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
   * @param what returns the entry's contender in words
   * @param attempt sends the request once; it is idempotent
   * @param removed is called when the entry is definitely gone
   */
  EntryRemoval(
      SessionContext context,
      LiveSession session,
      Supplier<String> what,
      Supplier<CompletionStage<Boolean>> attempt,
      Runnable removed) {
    this.context = context;
    this.session = session;
    this.what = what;
    this.removed = removed;
    this.attempt = attempt;
  }

  void send() {
    request = context.gate.send(this::request, attempt, found -> succeeded(), this::failed);
  }

  private String request() {
    return what.get() + ": remove";
  }

  private void succeeded() {
    ambiguous |= requireNonNull(request).isAmbiguous();
    if (refusals != null) {
      context.problems.clear(problem());
    }
    removed.run();
  }

  private void failed(StoreException e) {
    ambiguous |= requireNonNull(request).isAmbiguous();
    if (context.sessions.endedBy(session, e) || ended) {
      return;
    }
    context.problems.report(
        problem(),
        what.get()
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
    return SessionCloser.problems(session.store) + what.get();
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
  }
}
