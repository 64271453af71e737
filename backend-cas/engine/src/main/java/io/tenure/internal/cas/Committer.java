package io.tenure.internal.cas;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.tenure.internal.support.Backoff;
import io.tenure.internal.support.Causes;
import io.tenure.internal.support.Stages;
import io.tenure.spi.Scheduler;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies steps to the buckets, one batch at a time.
 *
 * <p>A step's answer is given only when this client's copy of every bucket that the step depends on
 * is known to be current. A successful swap proves that for the buckets that it replaces. Any other
 * bucket must have been read after the step was submitted.
 */
final class Committer {
  /**
   * A cached bucket that is older than this limit is read again before a compare-and-swap, because
   * another client has probably changed the bucket, and the swap would then fail.
   */
  private static final long TRUST_NANOS = Duration.ofMillis(50).toNanos();

  private static final long MAX_BACKOFF_NANOS = Duration.ofMillis(50).toNanos();

  /**
   * How long to delay the next batch after a large and slow batch, so that the callers that were
   * just answered can submit their next requests and join it.
   */
  private static final long LINGER_NANOS = 400_000;

  static final int MAX_BUCKETS = 32;
  private static final int MAX_STEPS = 256;
  private static final int MIN_STEPS_TO_LINGER = 4;
  private static final int MAX_SESSIONS_PER_READ = 200;

  private final Context context;
  private final StoreLayout layout;
  private final BucketCache cache;
  private final Peers peers;
  private final Deque<Step<?>> waiting = new ArrayDeque<>();
  private final List<Step<?>> batch = new ArrayList<>();
  private int conflicts;
  private boolean busy;

  /**
   * The timer that starts the next batch, while that batch is being delayed to collect more
   * requests. It is null at other times.
   */
  private Scheduler.@Nullable Cancellable linger;

  private int expectedSteps;

  private static final class Step<T> {
    final Collection<String> keys;
    final Function<Change, T> work;
    final CompletableFuture<T> answer = new CompletableFuture<>();

    /** The number of the last request that was sent before this step was submitted. */
    long afterRequest;

    /**
     * Whether a swap that includes this step may have been applied, so that a failure must be
     * reported with an unknown outcome.
     */
    boolean inDoubt;

    Step(Collection<String> keys, Function<Change, T> work) {
      this.keys = keys;
      this.work = work;
    }

    /**
     * Applies this step to the pending change. Returns an action that completes the caller's
     * future, to be run once the change is in the store.
     */
    Runnable apply(Change change) {
      try {
        T result = change.atomically(keys, work);
        return () -> answer.complete(result);
      } catch (StoreException e) {
        return () -> answer.completeExceptionally(e);
      }
    }

    Outcome outcome() {
      return inDoubt ? Outcome.UNKNOWN : Outcome.NOT_DONE;
    }
  }

  Committer(Context context, StoreLayout layout, BucketCache cache, Peers peers) {
    this.context = context;
    this.layout = layout;
    this.cache = cache;
    this.peers = peers;
  }

  /**
   * Like {@link #onBuckets}, but selects the buckets by the {@linkplain Row#name() names} of the
   * queues, cells or sessions that they hold.
   */
  <T> CompletableFuture<T> onNames(Collection<String> names, Function<Change, T> work) {
    List<String> keys = new ArrayList<>(names.size());
    names.forEach(name -> keys.add(context.keys.bucketOf(name)));
    return onBuckets(keys, work);
  }

  /**
   * Applies work to the current state of some buckets. Any thread may call this method.
   *
   * @param work may be applied several times, and must use only the given buckets
   */
  <T> CompletableFuture<T> onBuckets(Collection<String> keys, Function<Change, T> work) {
    Step<T> step = new Step<>(keys, work);
    context.lane.execute(
        () -> {
          step.afterRequest = cache.lastRequest();
          context.limit(step.answer, step::outcome);
          // Drop the queued operations that have already timed out, so that they do not pile up
          // while the driver hangs.
          while (!waiting.isEmpty() && waiting.element().answer.isDone()) {
            waiting.remove();
          }
          waiting.add(step);
          if (linger != null && waiting.size() >= expectedSteps) {
            linger.cancel();
            startBatch();
          } else if (!busy) {
            busy = true;
            // Queue the start of the batch instead of starting it now. The tasks that are already
            // queued then run first, and the operations that they submit join the batch.
            context.lane.execute(this::startBatch);
          }
        });
    return step.answer;
  }

  private void startBatch() {
    linger = null;
    batch.clear();
    conflicts = 0;
    Set<String> keys = new HashSet<>();
    while (!waiting.isEmpty() && batch.size() < MAX_STEPS) {
      keys.addAll(waiting.element().keys);
      if (keys.size() > MAX_BUCKETS && !batch.isEmpty()) {
        break;
      }
      batch.add(waiting.remove());
    }
    busy = !batch.isEmpty();
    if (busy) {
      attempt();
    }
  }

  private void attempt() {
    batch.removeIf(step -> step.answer.isDone());
    if (batch.isEmpty()) {
      context.lane.execute(this::startBatch);
      return;
    }
    Stages.whenDone(layout.prepare().thenCompose(prepared -> advance()), Runnable::run, this::fail);
  }

  /**
   * Sends the next request that the current batch needs: a read if cached data is missing or too
   * old, and otherwise the compare-and-swap. The future yields the action to run next, which
   * answers the batch or tries again.
   */
  private CompletableFuture<Runnable> advance() {
    if (batch.stream()
        .anyMatch(step -> step.keys.stream().anyMatch(key -> cache.usable(key) == null))) {
      return readThenRetry(unproved(Set.of()), List.of());
    }
    Change change = new Change(context, cache, peers, layout.storeMicros());
    List<Runnable> answers = applySteps(change);
    Set<String> unproved = unproved(change.changed().keySet());
    long afterRequest = batch.get(batch.size() - 1).afterRequest;
    List<String> sessions =
        change.sessionsToCheck().stream()
            .filter(session -> !cache.isOwnOpenSession(session))
            .filter(session -> peers.needsRead(session, afterRequest))
            .limit(MAX_SESSIONS_PER_READ)
            .toList();
    if (!unproved.isEmpty() || !sessions.isEmpty()) {
      return readThenRetry(unproved, sessions);
    }
    if (change.changed().isEmpty()) {
      return completedFuture(() -> finish(answers, 0));
    }
    batch.forEach(step -> step.inDoubt = true);
    long sentNanos = context.ticker.read();
    return cache
        .swap(change.changed())
        .thenApply(
            swapped -> {
              long roundTripNanos = context.ticker.read() - sentNanos;
              return swapped
                  ? () -> finish(answers, roundTripNanos)
                  : () -> backOff(roundTripNanos);
            });
  }

  /**
   * Applies as many of the batch's operations as fit into the size limit of one request, and leaves
   * the other operations to the next batch.
   */
  private List<Runnable> applySteps(Change change) {
    List<Runnable> answers = new ArrayList<>(batch.size());
    long bytes = 0;
    Set<String> counted = new HashSet<>();
    for (Step<?> step : batch) {
      answers.add(step.apply(change));
      for (String key : step.keys) {
        Bucket changed = change.changed().get(key);
        bytes += changed != null && counted.add(key) ? changed.size() : 0;
      }
      if (bytes > context.settings.maxRecordBytes()) {
        break;
      }
    }
    shrinkBatchTo(answers.size());
    return answers;
  }

  /**
   * Returns the buckets whose cached copies are not known to be current, and so must be read before
   * the batch can be written or answered. A recent copy of a bucket that is about to be swapped
   * needs no read, because the swap fails if the copy is outdated.
   */
  private Set<String> unproved(Set<String> toBeSwapped) {
    long nowNanos = context.ticker.read();
    Set<String> keys = new LinkedHashSet<>();
    for (Step<?> step : batch) {
      for (String key : step.keys) {
        BucketCache.Copy copy = cache.usable(key);
        boolean isProved =
            copy != null
                && (copy.requestNumber() > step.afterRequest
                    || (toBeSwapped.contains(key) && nowNanos - copy.sentNanos() < TRUST_NANOS));
        if (!isProved) {
          keys.add(key);
        }
      }
    }
    return keys;
  }

  private CompletableFuture<Runnable> readThenRetry(Set<String> keys, List<String> sessions) {
    return cache.read(keys, sessions).thenApply(read -> this::attempt);
  }

  private void backOff(long roundTripNanos) {
    batch.forEach(step -> step.inDoubt = false);
    if (++conflicts == 1) {
      attempt();
      return;
    }
    // Halve the batch after repeated conflicts. A compare-and-swap of several buckets fails as a
    // whole, so one contended bucket would otherwise keep failing the unrelated operations in its
    // batch.
    shrinkBatchTo((batch.size() + 1) / 2);
    long pauseNanos =
        Backoff.afterConflict(
            roundTripNanos, Math.min(conflicts, 5), MAX_BACKOFF_NANOS, context.scheduler.random());
    context.after(pauseNanos, this::attempt);
  }

  private void shrinkBatchTo(int size) {
    while (batch.size() > size) {
      waiting.addFirst(batch.remove(batch.size() - 1));
    }
  }

  /**
   * Answers a batch, and starts the next batch. Threads that acquire and release in a loop submit
   * their next request at once. If the next batch did not wait for those requests, the threads
   * would split into two groups that take turns, and each group would pay for its own commit. The
   * next batch therefore waits briefly, unless the store answers so fast that the wait could take
   * longer than the commit that it saves.
   */
  private void finish(List<Runnable> answers, long roundTripNanos) {
    expectedSteps = Math.min(answers.size() + waiting.size(), MAX_BUCKETS);
    answers.forEach(Runnable::run);
    if (roundTripNanos > LINGER_NANOS
        && expectedSteps >= MIN_STEPS_TO_LINGER
        && waiting.size() < expectedSteps) {
      linger = context.after(LINGER_NANOS, this::startBatch);
    } else {
      context.lane.execute(this::startBatch);
    }
  }

  private void fail(Throwable thrown) {
    StoreException failure = context.failure(thrown, Outcome.UNKNOWN);
    for (Step<?> step : batch) {
      // An operation takes effect only through the compare-and-swap of its buckets. If that swap
      // was not in flight, the unknown outcome belongs to another write (of the layout record or of
      // a session's record), and the operation is reported as not done.
      boolean isNotDone = failure.outcome() == Outcome.UNKNOWN && !step.inDoubt;
      step.answer.completeExceptionally(
          isNotDone
              ? new StoreException(Outcome.NOT_DONE, Causes.message(failure), failure)
              : failure);
    }
    context.lane.execute(this::startBatch);
  }
}
