package io.tenure.internal.recipe.service;

import static java.util.Objects.requireNonNull;

import io.tenure.FencingToken;
import io.tenure.LeaderLatch;
import io.tenure.LeaderService;
import io.tenure.ShardedService;
import io.tenure.internal.execution.Durations;
import io.tenure.internal.queue.HeldLease;
import io.tenure.internal.recipe.election.QueuedLatch;
import io.tenure.internal.recipe.task.ShardRouting;
import io.tenure.internal.recipe.task.ShardedTask;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A service with a state for each shard of a [ShardedTask]. Its entry is the task's place in the
/// election of its name, and the service's own latch never starts.
///
/// @param <S> the type of one shard's state
public final class DividedService<S extends @Nullable Object> extends RoutedService<S>
    implements ShardedService<S> {
  /// The tokens of all shards have to fit into the metadata of one entry.
  static final int MAX_SHARDS = 256;

  private final ShardedTask task;

  private DividedService(LeaderLatch unstarted, int shards, Duration limit, Opening<S> opening) {
    super(unstarted, shards, limit, opening);
    Routing routing = new Routing(Math.max(Durations.nanos(limit), latch.drainBoundNanos()));
    task = ShardedTask.prepare(latch, shards, states::get, Optional.of(routing));
    directions.onChange(this::leadIfFirst);
  }

  /// Starts a service. Without an address, it is [held back][#holdBack].
  public static <S extends @Nullable Object> DividedService<S> start(
      LeaderLatch latch,
      int shards,
      Optional<String> address,
      Duration timeLimit,
      Opening<S> opening) {
    if (shards < 1 || shards > MAX_SHARDS) {
      throw new IllegalArgumentException(
          "a service must have 1 to " + MAX_SHARDS + " shards, not " + shards);
    }
    var service =
        new DividedService<S>(latch, shards, timeLimit, requireNonNull(opening, "opening"));
    service.start(address);
    return service;
  }

  @Override
  void enter() {
    task.begin();
    latch.passResignationsTo(task::resignShards);
    latch.closed().thenRun(() -> context.lane.execute(task::closeInLane));
  }

  @Override
  void stayOut(Optional<String> reason) {
    task.stayOut(reason);
  }

  /// The replicas of one leader's service forward to the first entry. It invites them only once it
  /// has seen itself there, because it would otherwise send their calls back to a former leader.
  private void leadIfFirst() {
    List<ServiceEntry> queue = directions.queue();
    boolean isFirst = !queue.isEmpty() && own.hasAddressOf(queue.getFirst());
    if (isFirst != own.isServing()) {
      own.setServing(isFirst);
      own.publish();
    }
  }

  @Override
  void servingBegins(int shard, HeldLease term) {
    own.addServed(shard, term.token());
    own.publish();
  }

  @Override
  CompletableFuture<Void> servingEnds(int shard, HeldLease term) {
    own.removeServed(shard);
    own.publish();
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public <R extends @Nullable Object, X extends Exception> R route(
      String key,
      Duration timeout,
      LeaderService.Call<S, R, X> here,
      LeaderService.Forward<R, X> forward)
      throws InterruptedException, X {
    return routeKey(requireNonNull(key, "key"), timeout, here, forward);
  }

  @Override
  CompletableFuture<Void> leave() {
    return task.closeInLane();
  }

  @Override
  void closeWork() {
    task.close();
  }

  private final class Routing implements ShardRouting {
    private final long moveLimitNanos;

    Routing(long moveLimitNanos) {
      this.moveLimitNanos = moveLimitNanos;
    }

    @Override
    public void placed(QueuedLatch place) {
      own.attachTo(place);
    }

    @Override
    public CompletableFuture<Void> moved(int shard, FencingToken from) {
      CompletableFuture<Void> moved = new CompletableFuture<>();
      moved.thenRun(context.after(moveLimitNanos, () -> moved.complete(null))::cancel);
      directions.completeWhen(moved, () -> directions.isServedAfter(shard, from));
      return moved;
    }
  }
}
