package io.tenure.kubernetes.backend;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tenure.kubernetes.backend.RegressionDetector.Mark;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Changes the store's Lease, with one request at a time.
 *
 * <p>All changes that wait are sent together, as one patch of the newest known snapshot. If others
 * have changed the same queue, cell or session first, the patch is refused, and made again from a
 * newer snapshot. A change that finds nothing to do is confirmed by a read.
 */
final class Writer {
  private static final int MAX_EMPTY = 64;
  private static final int MAX_DOUBLINGS = 6;
  private static final int MICROS_PER_SECOND = 1_000_000;

  /** A new Lease's numbers begin this much later, since one may have been deleted just now. */
  private static final long AHEAD_MICROS = 10L * MICROS_PER_SECOND;

  private final ApiServer server;
  private final String name;
  private final SnapshotCache cache;
  private final Executor executor;
  private final Duration patience;

  @GuardedBy("this")
  private final Deque<Change<?>> waiting = new ArrayDeque<>();

  /** Those of a batch that was refused: one of them is too large, for example. */
  @GuardedBy("this")
  private final Deque<Change<?>> alone = new ArrayDeque<>();

  @GuardedBy("this")
  private boolean writing;

  /** The last request's duration; used by the one that writes. */
  private volatile long writeMillis = 1;

  /** The greatest number of any snapshot or transaction; used by the one that writes. */
  private volatile long greatestNumber;

  /**
   * A change.
   *
   * @param <T> its result
   */
  interface Step<T> {
    /** Called once or several times. Reads everything before it changes anything. */
    T apply(Transaction transaction);
  }

  private record Change<T>(Step<T> step, CompletableFuture<T> answer) {
    /** Applies the step, and returns what reports its result once that is true. */
    Runnable apply(Transaction transaction) {
      try {
        T result = step.apply(transaction);
        return () -> answer.complete(result);
      } catch (RuntimeException e) {
        return () -> answer.completeExceptionally(e);
      }
    }
  }

  /** Changes that are sent together. */
  private record Batch(List<Change<?>> changes, long begunNanos, int conflicts) {
    Batch afterConflict() {
      return new Batch(changes, begunNanos, conflicts + 1);
    }
  }

  /**
   * Sends nothing yet.
   *
   * @param patience how long a change is repeated while others change the same
   */
  Writer(ApiServer server, String name, SnapshotCache cache, Executor executor, Duration patience) {
    this.server = server;
    this.name = name;
    this.cache = cache;
    this.executor = executor;
    this.patience = patience;
    raiseFloorAfterRegression();
  }

  /** A change that does nothing still raises the floor, before other clients repeat numbers. */
  private void raiseFloorAfterRegression() {
    cache
        .regressions()
        .mark()
        .epoch()
        .end()
        .thenRun(
            () -> {
              raiseFloorAfterRegression();
              executor.execute(() -> change(transaction -> true));
            });
  }

  <T> CompletableFuture<T> change(Step<T> step) {
    Change<T> change = new Change<>(step, new CompletableFuture<>());
    synchronized (this) {
      waiting.add(change);
      if (writing) {
        return change.answer();
      }
      writing = true;
    }
    writeNext();
    return change.answer();
  }

  private void writeNext() {
    List<Change<?>> changes;
    synchronized (this) {
      if (alone.isEmpty()) {
        changes = List.copyOf(waiting);
        waiting.clear();
      } else {
        changes = List.of(alone.remove());
      }
      writing = !changes.isEmpty();
    }
    if (!changes.isEmpty()) {
      write(new Batch(changes, System.nanoTime(), 0), cache.newest(), false);
    }
  }

  private void readAndWrite(Batch batch) {
    cache
        .read()
        .whenComplete(
            (snapshot, error) -> {
              if (error != null) {
                fail(batch, error);
              } else if (snapshot.exists()) {
                write(batch, snapshot, true);
              } else {
                create(batch);
              }
            });
  }

  private long leastNumber() {
    return Math.max(server.micros(), cache.greatestNumber());
  }

  /** If another client is first, its Lease is used. */
  private void create(Batch batch) {
    long floor = Math.max(leastNumber(), greatestNumber) + AHEAD_MICROS;
    Mark mark = cache.regressions().mark();
    server
        .create(Snapshot.create(name, floor))
        .thenAccept(
            answer -> {
              if (answer.isOk()) {
                cache.regressions().check(mark, mark.version(), answer.version());
              }
            })
        .whenComplete(
            (done, error) -> {
              if (error != null) {
                fail(batch, error);
              } else {
                readAndWrite(batch);
              }
            });
  }

  /**
   * Sends a batch.
   *
   * @param isRead whether the snapshot was read after the changes were asked for
   */
  private void write(Batch batch, Snapshot snapshot, boolean isRead) {
    if (!snapshot.exists()) {
      readAndWrite(batch);
      return;
    }
    List<Runnable> results = new ArrayList<>();
    List<Map<String, Object>> patch;
    try {
      Transaction transaction = new Transaction(snapshot, leastNumber());
      batch.changes().forEach(change -> results.add(change.apply(transaction)));
      // After an older copy was restored, clients that never saw the lost numbers must skip them.
      if (snapshot.annotations().greatestNumber() < cache.greatestNumber()
          && snapshot == cache.newest()) {
        transaction.raiseFloor();
      }
      if (!transaction.isChanged()) {
        if (isRead) {
          finish(results);
        } else {
          readAndWrite(batch);
        }
        return;
      }
      if (batch.conflicts() == 0) {
        transaction.deleteEmpty(MAX_EMPTY);
      }
      greatestNumber = transaction.nextNumber();
      patch = transaction.patch();
    } catch (RuntimeException e) {
      fail(batch, e);
      return;
    }
    long begunNanos = System.nanoTime();
    Mark mark = cache.regressions().mark();
    server
        .patch(name, patch)
        .thenApply(
            answer -> {
              writeMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos) + 1;
              if (answer.isOk()) {
                cache
                    .regressions()
                    .check(mark, Math.max(mark.version(), snapshot.version()), answer.version());
                cache.publish(Snapshot.of(answer.body()));
              }
              return answer;
            })
        .whenComplete(
            (answer, error) -> {
              if (error != null) {
                fail(batch, error);
              } else if (answer.isOk()) {
                CompletableFuture.completedFuture(cache.newest())
                    .thenCompose(this::correctHolder)
                    .whenComplete((done, ignored) -> finish(results));
              } else {
                repeat(batch.afterConflict(), snapshot, answer);
              }
            });
  }

  /**
   * A patch names the leaders as its client knew them, and other elections may have changed. If
   * this fails, the next writer does the same.
   */
  private CompletableFuture<Boolean> correctHolder(Snapshot now) {
    String leaders = Snapshot.leaders(now.annotations());
    if (!now.exists() || leaders.equals(now.holder())) {
      return CompletableFuture.completedFuture(true);
    }
    Map<String, Object> unchanged = Map.of("resourceVersion", Long.toString(now.version()));
    return server
        .merge(name, Map.of("metadata", unchanged, "spec", Map.of("holderIdentity", leaders)))
        .thenApply(Reply::isOk);
  }

  /** After others have written: the more often, the longer the pause, measured in writes. */
  private void repeat(Batch batch, Snapshot outdated, Reply answer) {
    if (System.nanoTime() - batch.begunNanos() > patience.toNanos()) {
      fail(
          batch,
          new StoreException(
              Outcome.NOT_DONE, "too many others change the same: " + answer.text()));
      return;
    }
    long most = writeMillis << Math.min(batch.conflicts() - 1, MAX_DOUBLINGS);
    long pause = batch.conflicts() == 1 ? 0 : ThreadLocalRandom.current().nextLong(most);
    CompletableFuture.delayedExecutor(pause, TimeUnit.MILLISECONDS, executor)
        .execute(
            () -> {
              Snapshot now = cache.newest();
              // A watch may have shown what the others wrote.
              if (now.exists() && now.version() > outdated.version()) {
                write(batch, now, false);
              } else {
                readAndWrite(batch);
              }
            });
  }

  private void finish(List<Runnable> results) {
    results.forEach(Runnable::run);
    writeNext();
  }

  private void fail(Batch batch, Throwable error) {
    Throwable cause = ErrorMapper.unwrap(error);
    boolean isRefused = cause instanceof StoreException known && known.outcome() == Outcome.REFUSED;
    if (isRefused && batch.changes().size() > 1) {
      synchronized (this) {
        alone.addAll(batch.changes());
      }
      writeNext();
      return;
    }
    batch.changes().forEach(change -> change.answer().completeExceptionally(cause));
    writeNext();
  }
}
