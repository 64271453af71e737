package io.tenure.internal.recipe.service;

import static java.util.Objects.requireNonNull;

import io.tenure.CoordinationException;
import io.tenure.internal.queue.QueueContext;
import io.tenure.spi.Scheduler;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Lets calls wait for a newer view of the election, and counts them among the client's blocked
/// threads. Each call has its own future, because a thread that leaves a shared one has to search
/// all of its waiters.
final class WaitingCalls {
  private final QueueContext context;
  private final Directions directions;

  /// Only the lane uses this map.
  private final Map<CompletableFuture<Optional<CoordinationException>>, Scheduler.Cancellable>
      counted = new LinkedHashMap<>();

  private Directions.View shown;

  WaitingCalls(QueueContext context, Directions directions) {
    this.context = context;
    this.directions = directions;
    this.shown = directions.view();
    directions.onChange(this::wakeIfNewer);
  }

  /// Waits in a call's thread until the view is outdated, or the time is up.
  ///
  /// @return the store's outage, if too many of the client's threads wait in it
  Optional<CoordinationException> awaitNewer(Directions.View seen, long nanos)
      throws InterruptedException {
    CompletableFuture<Optional<CoordinationException>> woken = new CompletableFuture<>();
    context.lane.execute(() -> add(woken, seen));
    try {
      context.await(woken, nanos);
      return woken.getNow(Optional.empty());
    } finally {
      context.lane.execute(() -> requireNonNull(counted.remove(woken)).cancel());
    }
  }

  private void add(CompletableFuture<Optional<CoordinationException>> woken, Directions.View seen) {
    counted.put(
        woken,
        context.blockedThreads.add(
            () -> "the wait for a leader", outage -> woken.complete(Optional.of(outage))));
    if (isOutdated(seen)) {
      woken.complete(Optional.empty());
    }
  }

  private void wakeIfNewer() {
    if (isOutdated(shown)) {
      shown = directions.view();
      counted.keySet().forEach(woken -> woken.complete(Optional.empty()));
    }
  }

  /// An equal view is news too, because this replica may have begun to admit calls.
  @SuppressWarnings("ReferenceEquality")
  private boolean isOutdated(Directions.View seen) {
    return seen != directions.view();
  }
}
