package io.tenure.internal.recipe.service;

import io.tenure.internal.execution.ClientResource;
import io.tenure.internal.queue.QueueContext;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/// Closes a service without failing a call. The replica leaves the election, waits until others
/// serve, and then follows the election for as long as its own calls need that. The lane calls the
/// methods, except for those that count calls.
final class Departure implements ClientResource {
  /// How long the other replicas may need to hear of a handover, on a store that polls.
  private static final long MAX_NEWS_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final QueueContext context;
  private final Directions directions;
  private final long drainNanos;
  private final Supplier<CompletableFuture<Void>> leave;

  /// Completes when other replicas serve, or this one has ceased to wait for that.
  private final CompletableFuture<Void> handedOver = new CompletableFuture<>();

  /// Completes when a closed service has no call left that could wait for news.
  private final CompletableFuture<Void> unused = new CompletableFuture<>();

  private final AtomicInteger calls = new AtomicInteger();
  private volatile boolean isLingering;
  private OptionalLong announcedAtNanos = OptionalLong.empty();

  /// Prepares the closing.
  ///
  /// @param leave leaves the election, and completes when this replica's states are closed
  Departure(
      QueueContext context,
      Directions directions,
      long drainNanos,
      Supplier<CompletableFuture<Void>> leave) {
    this.context = context;
    this.directions = directions;
    this.drainNanos = drainNanos;
    this.leave = leave;
  }

  /// Counts a call that this replica has not admitted at once.
  void callBegins() {
    calls.incrementAndGet();
  }

  void callEnds() {
    if (calls.decrementAndGet() == 0 && isLingering) {
      context.lane.execute(() -> {
        if (calls.get() == 0) {
          unused.complete(null);
        }
      });
    }
  }

  /// Notes that this replica has announced the end of a term.
  void announced() {
    announcedAtNanos = OptionalLong.of(context.ticker.read());
  }

  /// Returns for how long after an announcement forwards may still arrive.
  long newsNanos() {
    return Math.min(MAX_NEWS_NANOS, drainNanos / 10);
  }

  /// Closes the service. The future completes with the handover, and does not wait for calls.
  CompletableFuture<Void> close() {
    return drain().thenRun(this::linger);
  }

  @Override
  public CompletableFuture<Void> giveWay() {
    return isAlone() ? CompletableFuture.completedFuture(null) : drain();
  }

  @Override
  public CompletableFuture<Void> drain() {
    if (!handedOver.isDone()) {
      endHandoverAfter(drainNanos);
      context.outage.whenWaitedOut(handedOver, () -> handedOver.complete(null));
      CompletableFuture<Void> replaced = new CompletableFuture<>();
      replaced.thenRun(this::passOnLateForwards);
      leave
          .get()
          .thenRun(
              () -> directions.completeWhen(replaced, () -> directions.isAllAway() || isAlone()));
    }
    return handedOver;
  }

  /// The server stops next. The successor knows that it leads, but a third replica may not.
  private void passOnLateForwards() {
    long leftNanos =
        directions.others() > 1 && announcedAtNanos.isPresent()
            ? newsNanos() - (context.ticker.read() - announcedAtNanos.getAsLong())
            : 0;
    if (leftNanos > 0) {
      endHandoverAfter(leftNanos);
    } else {
      handedOver.complete(null);
    }
  }

  private void endHandoverAfter(long nanos) {
    handedOver.thenRun(context.after(nanos, () -> handedOver.complete(null))::cancel);
  }

  /// A successor's opening may outlast the drain time, and the calls have timeouts of their own.
  private void linger() {
    isLingering = true;
    directions.silence();
    unused.thenRun(this::clientClosing);
    directions.completeWhen(unused, () -> calls.get() == 0 || isAlone());
    context.outage.whenWaitedOut(unused, () -> unused.complete(null));
  }

  private boolean isAlone() {
    return directions.others() == 0;
  }

  @Override
  public long drainBoundNanos() {
    return drainNanos;
  }

  @Override
  public void clientClosing() {
    context.resources.remove(this);
    directions.close();
    handedOver.complete(null);
  }
}
