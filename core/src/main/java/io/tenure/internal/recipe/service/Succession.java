package io.tenure.internal.recipe.service;

import io.tenure.FencingToken;
import io.tenure.internal.queue.QueueContext;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Keeps a leader that hands over serving for as long as its successor forwards to it. A forward
/// that came too late would go back to the successor, and need a second of its threads, so that two
/// full thread pools would wait for each other. Only the lane uses this class.
///
/// The successor shows in its entry whom it follows. No other replica does that, because all of
/// them hear of each write, and on some stores all writes compete for one record.
final class Succession {
  private final QueueContext context;
  private final Directions directions;
  private final OwnEntry own;
  private Optional<Reach> followed = Optional.empty();

  Succession(QueueContext context, Directions directions, OwnEntry own) {
    this.context = context;
    this.directions = directions;
    this.own = own;
    directions.onChange(this::follow);
  }

  private void follow() {
    Optional<Reach> next = leaderToFollow().or(() -> followed.filter(Reach::hasForwards));
    if (!next.equals(followed)) {
      followed = next;
      own.setFollowed(next.map(reach -> reach.term.token()));
      own.publish();
    }
  }

  private Optional<Reach> leaderToFollow() {
    List<ServiceEntry> queue = directions.queue();
    boolean isNextInLine = queue.size() > 1 && own.hasAddressOf(queue.get(1));
    return isNextInLine
            && directions.view().shards().getFirst() instanceof Direction.Away(Reach reach, _)
            && reach.wasUsed()
        ? Optional.of(reach)
        : Optional.empty();
  }

  /// Returns a future that completes when the successor has heard that this replica's term ends,
  /// and its forwards have returned. The time limit is for a successor that is dead.
  CompletableFuture<Void> unfollowed(FencingToken term, long limitNanos) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    done.thenRun(context.after(limitNanos, () -> done.complete(null))::cancel);
    directions.completeWhen(done, () -> directions.others() == 0 || !mayBeFollowed(term));
    return done;
  }

  /// While the view shows the term as serving, it may be too old to show the successor's key.
  private boolean mayBeFollowed(FencingToken term) {
    return directions.queue().stream()
        .anyMatch(entry ->
            entry.token().equals(term)
                ? entry.isServing()
                : entry.follows().equals(Optional.of(term.toString())));
  }
}
