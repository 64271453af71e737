package io.tenure.internal.recipe.task;

import io.tenure.FencingToken;
import io.tenure.internal.recipe.election.QueuedLatch;
import java.util.concurrent.CompletableFuture;

/// What a [ShardedTask] needs of a service, whose callers wait while a shard moves. The lane calls
/// these methods.
public interface ShardRouting {
  /// Passes on this replica's latch in the election of the task's name, before that latch starts.
  void placed(QueuedLatch place);

  /// Returns a future that completes when a later term serves the shard, or when that is overdue.
  CompletableFuture<Void> moved(int shard, FencingToken from);
}
