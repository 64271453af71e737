package io.tenure.internal.recipe.service;

import static java.util.Objects.requireNonNull;

import io.tenure.LeaderLatch;
import io.tenure.LeaderService;
import io.tenure.SingletonTask;
import io.tenure.internal.queue.HeldLease;
import io.tenure.internal.recipe.task.LatchTask;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// A service with one state, which is a task of the service's latch.
///
/// @param <S> the type of the state
public final class UndividedService<S extends @Nullable Object> extends RoutedService<S>
    implements LeaderService<S> {
  private final Succession succession = new Succession(context, directions, own);
  private final List<ServiceSteps> loops = new CopyOnWriteArrayList<>();

  private UndividedService(LeaderLatch latch, Duration limit, SingletonTask.Opening<S> opening) {
    super(latch, 0, limit, (lease, _) -> opening.open(lease));
  }

  /// Starts a service. Without an address, it is [held back][#holdBack].
  public static <S extends @Nullable Object> UndividedService<S> start(
      LeaderLatch latch,
      Optional<String> address,
      Duration timeLimit,
      SingletonTask.Opening<S> opening) {
    var service = new UndividedService<S>(latch, timeLimit, requireNonNull(opening, "opening"));
    service.start(address);
    return service;
  }

  @Override
  void enter() {
    own.attachTo(latch);
    LatchTask.run(latch, SingletonTask.OnFailure.RESIGN, states.getFirst());
  }

  @Override
  void stayOut(Optional<String> reason) {
    latch.stayOut(this, reason);
    if (reason.isPresent()) {
      latch.resignInLane();
    }
  }

  @Override
  void servingBegins(int shard, HeldLease term) {
    own.setServing(true);
    own.publish();
    wake();
  }

  @Override
  CompletableFuture<Void> servingEnds(int shard, HeldLease term) {
    own.setServing(false);
    if (term.isHeld()) {
      own.publish();
    }
    return succession.unfollowed(term.token(), departure.newsNanos());
  }

  @Override
  public <R extends @Nullable Object, X extends Exception> R route(
      Duration timeout, Call<S, R, X> here, Forward<R, X> forward) throws InterruptedException, X {
    return routeKey("", timeout, here, forward);
  }

  @Override
  public SingletonTask startSteps(Duration timeLimit, Call<S, Duration, Exception> step) {
    ServiceSteps loop = new ServiceSteps(context, states.getFirst(), timeLimit, step);
    loops.add(loop);
    SingletonTask task = LatchTask.run(latch, SingletonTask.OnFailure.RESIGN, loop);
    task.completion().thenRun(() -> loops.remove(loop));
    return task;
  }

  @Override
  public void wake() {
    loops.forEach(ServiceSteps::wake);
  }

  @Override
  CompletableFuture<Void> leave() {
    return latch.closeAsync();
  }

  @Override
  void closeWork() {
    latch.close();
  }
}
