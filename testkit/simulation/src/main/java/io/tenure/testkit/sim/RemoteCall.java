package io.tenure.testkit.sim;

import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A request of a process to another service than the store. */
final class RemoteCall<T> {
  private static final int USUAL_NANOS = 2_000_000;
  private static final double LONGEST_NANOS = 30e9;

  private final Replica replica;
  private final EventLoop eventLoop;
  private final ActiveFaults activeFaults;
  private final SplittableRandom random;
  private final Supplier<T> service;
  private final CompletableFuture<T> answer = new CompletableFuture<>();

  RemoteCall(
      Replica replica,
      EventLoop eventLoop,
      ActiveFaults activeFaults,
      SplittableRandom random,
      Supplier<T> service) {
    this.replica = replica;
    this.eventLoop = eventLoop;
    this.activeFaults = activeFaults;
    this.random = random;
    this.service = service;
  }

  CompletableFuture<T> send() {
    if (replica.isDead()) {
      return answer;
    }
    if (!isLost()) {
      eventLoop.after(leg(), this::arrive);
    }
    if (random.nextBoolean() && activeFaults.is(FaultKind.DUPLICATES)) {
      eventLoop.after(leg(), this::arrive);
    }
    return answer;
  }

  private void arrive() {
    Runnable reply;
    try {
      T value = service.get();
      reply = () -> answer.complete(value);
    } catch (RuntimeException e) {
      replica.simulation().sometimes(e.getClass().getSimpleName());
      reply = () -> answer.completeExceptionally(e);
    } catch (Error e) {
      // For example a failed assertion: the service itself is wrong, even if its answer is lost.
      replica.failed("what " + replica.name() + " has called", e);
      return;
    }
    if (!isLost()) {
      eventLoop.after(leg(), replica, reply);
    }
  }

  private boolean isLost() {
    return random.nextDouble() < 0.3 && activeFaults.is(FaultKind.LOSS);
  }

  private long leg() {
    long usual = 100_000 + random.nextLong(USUAL_NANOS);
    long tail = (long) (Math.pow(random.nextDouble(), 4) * LONGEST_NANOS);
    boolean slow = random.nextInt(3) == 0;
    return activeFaults.is(FaultKind.SLOW) && slow ? usual + tail : usual;
  }
}
