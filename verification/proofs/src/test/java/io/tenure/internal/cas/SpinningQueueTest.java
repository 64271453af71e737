package io.tenure.internal.cas;

import static io.tenure.testkit.Eventually.answer;
import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.spi.DaemonThread;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The thread that calls a driver spins only briefly, and only while its client is busy. */
class SpinningQueueTest {
  private static final Runnable TASK = () -> {};

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicLong clockReads = new AtomicLong();
  private final SpinningQueue queue =
      new SpinningQueue(
          () -> {
            clockReads.incrementAndGet();
            return nanos.get();
          });
  private CompletableFuture<Runnable> taken = new CompletableFuture<>();

  @Test
  void theThreadSpinsAfterAShortWaitAndGetsTheNextTask() throws InterruptedException {
    takeWithoutWaiting();

    startTaking();
    awaitSpinning();

    handOverTask();
  }

  @Test
  void theThreadParksWhenItsTimeIsUpAndThenDoesNotSpinAgain() throws InterruptedException {
    takeWithoutWaiting();
    Thread spinning = startTaking();
    awaitSpinning();

    nanos.addAndGet(SpinningQueue.MAX_SPIN_NANOS);
    awaitParked(spinning);
    handOverTask();

    // The clock stands still now, so a thread that began to spin would never park.
    awaitParked(startTaking());
    handOverTask();
  }

  private void takeWithoutWaiting() throws InterruptedException {
    queue.add(TASK);
    assertThat(queue.take()).isSameAs(TASK);
  }

  private Thread startTaking() {
    CompletableFuture<Runnable> result = new CompletableFuture<>();
    taken = result;
    Thread thread =
        DaemonThread.of(
            "taker",
            () -> {
              try {
                result.complete(queue.take());
              } catch (InterruptedException e) {
                result.completeExceptionally(e);
              }
            });
    thread.start();
    return thread;
  }

  private void awaitSpinning() {
    long before = clockReads.get();
    eventually(() -> assertThat(clockReads).hasValueGreaterThan(before + 100));
  }

  private static void awaitParked(Thread thread) {
    eventually(() -> assertThat(thread.getState()).isEqualTo(Thread.State.WAITING));
  }

  private void handOverTask() {
    queue.add(TASK);
    assertThat(answer(taken)).isSameAs(TASK);
  }
}
