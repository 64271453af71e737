package io.tenure.internal.session;

import static java.util.Objects.requireNonNull;

import io.tenure.internal.execution.Backoff;
import io.tenure.spi.Scheduler;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Retries all requests of one client that failed because the store could not be reached.
 *
 * <p>After each pause one request is sent as a probe, and one warning reports how many wait. When
 * it is answered the others follow, two for each answer, so that their number doubles with every
 * round trip. Pauses are jittered and grow to {@link #LONGEST_PAUSE_NANOS}; new requests during an
 * outage wait with the others.
 *
 * <p>What says nothing about the connection has a {@link Backoff} of its own, so that it delays no
 * other request: refusals, entries that others delete, and users' work. So do heartbeats, which
 * must never wait. A request for what is {@linkplain StoreException.InUse in use} has waited in the
 * backend, and is repeated at once.
 *
 * <p>All methods are called in the lane. Callbacks come in the lane too, never from within the
 * method that causes them.
 */
public final class RetryGate {
  /** Short, so that names have an owner soon after the store is back. */
  private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A single request that always fails must not delay the others. */
  private static final int WAITING_IN_OUTAGE = 2;

  private static final int RELEASED_PER_ANSWER = 2;

  private final SessionContext context;
  private final Backoff backoff;
  private final Set<Waiter> waiting = new LinkedHashSet<>();

  /** Whether the newest request was answered. Watches may still fail. */
  private boolean reachable = true;

  private boolean pausing;
  private boolean reported;
  private long pauseNanos;
  private long newestFailureNanos;
  private boolean closed;

  RetryGate(SessionContext context) {
    this.context = context;
    this.backoff =
        new Backoff(
            context.scheduler, Math.min(LONGEST_PAUSE_NANOS, context.config.ttlNanos() / 4));
  }

  /**
   * Retries an attempt after the current pause. If it is answered, call {@link #answered}; if it
   * fails, call this method again.
   *
   * @param what the attempt, for log and events: "session: open"
   * @param cause why the previous one failed
   * @return cancels it
   */
  public Scheduler.Cancellable retry(String what, StoreException cause, Runnable attempt) {
    Waiter waiter = new Waiter(() -> what, attempt, () -> {});
    failed(waiter, cause);
    return () -> waiting.remove(waiter);
  }

  /** The store has answered a request that waited here: sends the next ones. */
  public void answered() {
    context.lane.execute(() -> release(RELEASED_PER_ANSWER));
  }

  /**
   * Sends a request until its result is definite. It must be idempotent.
   *
   * @param what returns the request, for log and events: "lock 'a': enqueue"
   * @param request sends it once
   * @param done takes the answer
   * @param failed takes a definite failure: refused, session gone, store regressed; or the newest
   *     failure if the request was cancelled
   * @return the request; exactly one of {@code done} and {@code failed} is called for it, once
   */
  public <T extends @Nullable Object> Request<T> send(
      Supplier<String> what,
      Supplier<CompletionStage<T>> request,
      Consumer<T> done,
      Consumer<StoreException> failed) {
    assert context.lane.isCurrent();
    Request<T> sent = new Request<>(what, request, done, failed);
    if (!closed && (reachable || waiting.size() < WAITING_IN_OUTAGE)) {
      sent.send();
    } else {
      sent.failure = new StoreException(Outcome.NOT_DONE, "the store could not be reached");
      await(sent.waiter);
    }
    return sent;
  }

  /**
   * Like {@link #send}, but starts with a pause, after a failure such as that of the watch that
   * this request replaces.
   *
   * @param cause what failed, as not done or unknown
   */
  public <T extends @Nullable Object> Request<T> sendAfter(
      StoreException cause,
      Supplier<String> what,
      Supplier<CompletionStage<T>> request,
      Consumer<T> done,
      Consumer<StoreException> failed) {
    Request<T> sent = new Request<>(what, request, done, failed);
    sent.failure = cause;
    failed(sent.waiter, cause);
    return sent;
  }

  /** Ends all waiting requests, since there are no timers after the client was closed. */
  void close() {
    closed = true;
    List<Waiter> ended = List.copyOf(waiting);
    waiting.clear();
    ended.forEach(waiter -> context.lane.execute(waiter.closed));
  }

  private void failed(Waiter waiter, StoreException e) {
    long nowNanos = context.ticker.read();
    backoff.worked(nowNanos - newestFailureNanos);
    newestFailureNanos = nowNanos;
    await(waiter);
    if (!reported && !closed) {
      reported = true;
      int others = waiting.size() - 1;
      String what = waiter.what.get() + (others == 0 ? "" : " and " + others + " more requests");
      context.events.retrying(what, pauseNanos, e);
    }
  }

  private void await(Waiter waiter) {
    if (closed) {
      context.lane.execute(waiter.closed);
      return;
    }
    waiting.add(waiter);
    if (!pausing) {
      pause();
    }
  }

  private void pause() {
    pausing = true;
    pauseNanos = backoff.nextNanos();
    context.after(pauseNanos, this::probe);
  }

  private void probe() {
    pausing = false;
    reported = false;
    release(1);
    // Schedule the next probe now, since this one may never be answered.
    if (!waiting.isEmpty()) {
      pause();
    }
  }

  private void release(int count) {
    for (int i = 0; i < count && !waiting.isEmpty(); i++) {
      Waiter oldest = waiting.iterator().next();
      waiting.remove(oldest);
      // This may fail immediately and wait again.
      oldest.attempt.run();
    }
  }

  /** An attempt that waits, compared by identity. */
  private static final class Waiter {
    private final Supplier<String> what;
    private final Runnable attempt;
    private final Runnable closed;

    Waiter(Supplier<String> what, Runnable attempt, Runnable closed) {
      this.what = what;
      this.attempt = attempt;
      this.closed = closed;
    }
  }

  /** A request that is repeated. */
  public final class Request<T extends @Nullable Object> {
    private final Waiter waiter;
    private final Supplier<CompletionStage<T>> request;
    private final Consumer<T> done;
    private final Consumer<StoreException> failed;
    private @Nullable StoreException failure;
    private boolean ambiguous;
    private boolean cancelled;

    private Request(
        Supplier<String> what,
        Supplier<CompletionStage<T>> request,
        Consumer<T> done,
        Consumer<StoreException> failed) {
      this.waiter = new Waiter(what, this::send, this::end);
      this.request = request;
      this.done = done;
      this.failed = failed;
    }

    /** The newest failure; null before the first. */
    public @Nullable StoreException failure() {
      return failure;
    }

    /** Whether the result of an attempt is unknown, so that the store may have applied it. */
    public boolean isAmbiguous() {
      return ambiguous;
    }

    /** Stops retrying. A pending attempt still ends with {@code done} or {@code failed}. */
    public void cancel() {
      cancelled = true;
      if (waiting.remove(waiter)) {
        context.lane.execute(this::end);
      }
    }

    private void send() {
      boolean waited = failure != null;
      context.calls.call(
          request,
          value -> {
            reachable = true;
            if (waited) {
              context.needs.met(this);
              answered();
            }
            done.accept(value);
          },
          this::failedOnce);
    }

    private void failedOnce(StoreException e) {
      failure = e;
      ambiguous |= e.outcome() == Outcome.UNKNOWN;
      boolean definite = Failures.isRefusal(e) || Failures.endOfSession(e).isPresent();
      if (definite || cancelled) {
        end();
      } else if (e instanceof StoreException.InUse && !closed) {
        reachable = true;
        answered();
        context.needs.missing(this, waiter.what.get(), e);
        context.events.retrying(waiter.what.get(), 0, e);
        send();
      } else {
        reachable = false;
        context.needs.missing(this, waiter.what.get(), e);
        RetryGate.this.failed(waiter, e);
      }
    }

    private void end() {
      context.needs.met(this);
      failed.accept(requireNonNull(failure));
    }
  }
}
