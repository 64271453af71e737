package io.tenure.internal.queue;

import io.tenure.internal.execution.Backoff;
import io.tenure.internal.queue.EntryMachine.Input;
import io.tenure.internal.session.Failures;
import io.tenure.internal.session.RetryGate;
import io.tenure.spi.Entry;
import io.tenure.spi.QueueView;
import io.tenure.spi.Scheduler;
import io.tenure.spi.StoreException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entries ahead of one that is blocked. It watches those that block it, and reads the queue
 * when their departures do not show which ones are left. An entry that is granted immediately needs
 * none of this. Belongs to the lane.
 */
final class Predecessors implements EntryWatch.Owner {
  /** How long a blocked entry relies only on its watches. */
  private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final QueueContext context;
  private final QueueEntry entry;

  /** The entries to watch; with {@code unwatched} more of them. */
  private List<Entry> blockers = List.of();

  private int unwatched;

  /** The entry directly ahead in the newest view. */
  private @Nullable Entry last;

  private List<EntryWatch> watches = List.of();
  private Scheduler.Cancellable recheck = () -> {};

  /** Whether one of them has departed since the newest read. */
  private boolean departed;

  private RetryGate.@Nullable Request<QueueView> read;
  private int reads;

  private final HolderLog holderLog;

  /** For reads that the store refuses, which should not delay other requests. */
  private final Backoff refusals;

  Predecessors(QueueContext context, QueueEntry entry) {
    this.context = context;
    this.entry = entry;
    this.refusals = context.backoff();
    this.holderLog = new HolderLog(context, entry);
  }

  /** Replaces the newest view. */
  void set(List<Entry> ahead) {
    blockers = GrantRule.blockers(entry.kind(), ahead);
    unwatched = ahead.size() - blockers.size();
    last = ahead.get(ahead.size() - 1);
    holderLog.waitsFor(ahead.get(0));
  }

  boolean isEmpty() {
    return blockers.isEmpty();
  }

  /** Whether deletions alone show when the entry is granted, if it is watched too. */
  boolean areAllWatched() {
    return unwatched == 0;
  }

  /** Watches the blocking entries from the version of the newest view on. */
  void watch(long version) {
    watches =
        blockers.stream()
            .map(
                blocker ->
                    EntryWatch.start(
                        context,
                        blocker,
                        this,
                        it -> entry.session.store.watch(blocker, version, it)))
            .toList();
    long pauseNanos = (long) (RECHECK_NANOS * (1 + context.scheduler.random()));
    recheck = context.after(pauseNanos, () -> entry.on(Input.OUTDATED));
  }

  @Override
  public void deleted(Entry blocker) {
    blockers.remove(blocker);
    departed = true;
    boolean everyoneIsWatched = areAllWatched() && entry.isWatched();
    entry.on(
        everyoneIsWatched && GrantRule.grants(entry.kind(), blockers, Entry::kind)
            ? Input.ALLOWED
            : Input.OUTDATED);
  }

  @Override
  public void watchFailed(StoreException e) {
    entry.watchFailed(e);
  }

  /**
   * Reads the queue until that succeeds or the session has ended. Only the newest read is answered.
   *
   * @param cause the failure that makes it necessary, after a pause; null for none
   */
  void read(@Nullable StoreException cause) {
    unwatch();
    cancelRead();
    // After a departure a cheaper read is enough.
    Entry predecessor = departed && cause == null ? last : null;
    departed = false;
    Supplier<String> what = () -> entry.what() + ": read";
    if (cause != null && Failures.isRefusal(cause)) {
      // The permission may be restored, and until then the entry is kept.
      context.needs.missing(this, what.get(), cause);
      recheck = context.retry(what.get(), refusals, cause, () -> entry.on(Input.OUTDATED));
      return;
    }
    int mine = reads;
    Supplier<CompletionStage<QueueView>> request =
        () ->
            predecessor == null
                ? context.store.read(entry.queue(), holderLog.detail())
                : entry.session.store.readAgain(entry.own(), predecessor, context.store);
    Consumer<QueueView> done =
        view -> {
          if (mine == reads) {
            context.needs.met(this);
            entry.seen(view);
          }
        };
    Consumer<StoreException> failed =
        e -> {
          if (mine == reads && !context.sessions.endedBy(entry.session, e)) {
            read(e);
          }
        };
    read =
        cause == null
            ? context.gate.send(what, request, done, failed)
            : context.gate.sendAfter(cause, what, request, done, failed);
  }

  private void cancelRead() {
    reads++;
    if (read != null) {
      read.cancel();
      read = null;
    }
  }

  private void unwatch() {
    recheck.cancel();
    watches.forEach(EntryWatch::close);
    watches = List.of();
  }

  /** The entry is granted, or leaves the queue. */
  void end() {
    context.needs.met(this);
    unwatch();
    cancelRead();
  }
}
