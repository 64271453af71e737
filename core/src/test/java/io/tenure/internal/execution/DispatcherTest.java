package io.tenure.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DispatcherTest {
  private final ManualTime time = new ManualTime();
  private Dispatcher dispatcher = new Dispatcher("test", Optional.empty(), time, time);

  @AfterEach
  void close() {
    dispatcher.close();
  }

  private void use(Executor executor) {
    dispatcher.close();
    dispatcher = new Dispatcher("test", Optional.of(executor), time, time);
  }

  @Test
  void callsOfOneListenerComeInOrderAndOneAtATime() throws InterruptedException {
    Dispatcher.Serial serial = dispatcher.serial(this, "listener");
    List<Integer> order = new CopyOnWriteArrayList<>();
    CountDownLatch done = new CountDownLatch(1_000);

    for (int i = 0; i < 1_000; i++) {
      int number = i;
      serial.execute(() -> {
        order.add(number);
        done.countDown();
      });
    }

    assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
    assertThat(order).isSorted().hasSize(1_000);
  }

  @Test
  void aListenerThatBlocksDelaysNoOther() throws InterruptedException {
    CountDownLatch release = new CountDownLatch(1);
    CountDownLatch other = new CountDownLatch(1);
    dispatcher.serial(this, "slow").execute(() -> awaitQuietly(release));

    dispatcher.serial(this, "quick").execute(other::countDown);

    assertThat(other.await(30, TimeUnit.SECONDS)).isTrue();
    release.countDown();
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await(30, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void aListenerThatThrowsIsReportedAndGetsTheNextCall() throws InterruptedException {
    BlockingQueue<String> failures = new LinkedBlockingQueue<>();
    dispatcher.onFailure((where, cause) -> failures.add(where + ": " + cause.getMessage()));
    Dispatcher.Serial serial = dispatcher.serial(this, "listener");
    CountDownLatch next = new CountDownLatch(1);

    serial.execute(() -> {
      throw new IllegalStateException("for this test");
    });
    serial.execute(next::countDown);

    assertThat(next.await(30, TimeUnit.SECONDS)).isTrue();
    assertThat(failures.poll(30, TimeUnit.SECONDS)).isEqualTo("listener: for this test");
  }

  @Test
  void anExecutorThatRejectsLosesNoCall() throws InterruptedException {
    use(_ -> {
      throw new RejectedExecutionException("full");
    });
    CountDownLatch called = new CountDownLatch(1);

    dispatcher.serial(this, "listener").execute(called::countDown);

    assertThat(called.await(30, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void anExecutorThatRejectsLosesNoneOfManyCallsWithoutAnOwner() throws InterruptedException {
    use(_ -> {
      throw new RejectedExecutionException("full");
    });
    CountDownLatch called = new CountDownLatch(100);

    for (int i = 0; i < 100; i++) {
      dispatcher.execute("call", called::countDown);
    }

    assertThat(called.await(30, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void anExecutorThatAcceptsACallAndThenRejectsItRunsItOnce() throws InterruptedException {
    Queue<Runnable> taken = new ConcurrentLinkedQueue<>();
    use(task -> {
      taken.add(task);
      throw new RejectedExecutionException("no thread can be started");
    });
    AtomicInteger calls = new AtomicInteger();
    CountDownLatch called = new CountDownLatch(1);

    dispatcher.execute(
        "call",
        () -> {
          calls.incrementAndGet();
          called.countDown();
        });
    assertThat(called.await(30, TimeUnit.SECONDS)).isTrue();
    taken.remove().run();

    assertThat(calls).hasValue(1);
  }

  @Test
  void aListenerIsSubmittedOnceForAllItsPendingCalls() {
    Queue<Runnable> taken = new ConcurrentLinkedQueue<>();
    use(taken::add);
    Dispatcher.Serial serial = dispatcher.serial(this, "listener");
    List<String> calls = new CopyOnWriteArrayList<>();

    serial.execute(() -> calls.add("first"));
    serial.execute(() -> calls.add("second"));
    assertThat(taken).as("two threads would make its calls side by side").hasSize(1);
    taken.remove().run();
    assertThat(calls).containsExactly("first", "second");

    serial.execute(() -> calls.add("third"));
    assertThat(taken).hasSize(1);
    taken.remove().run();
    assertThat(calls).containsExactly("first", "second", "third");
  }

  @Test
  void aCallThatAListenerSubmitsToItselfRunsAfterItHasReturned() {
    Queue<Runnable> taken = new ConcurrentLinkedQueue<>();
    use(taken::add);
    Dispatcher.Serial serial = dispatcher.serial(this, "listener");
    List<String> calls = new CopyOnWriteArrayList<>();

    serial.execute(() -> {
      serial.execute(() -> calls.add("second"));
      calls.add("first");
    });
    taken.remove().run();

    assertThat(calls).containsExactly("first", "second");
    assertThat(taken).isEmpty();
  }

  @Test
  void anExecutorThatRunsTasksInTheSubmittersThreadDoesNotRunThemThere()
      throws InterruptedException {
    use(Runnable::run);
    BlockingQueue<Thread> callers = new LinkedBlockingQueue<>();

    dispatcher.serial(this, "listener").execute(() -> callers.add(Thread.currentThread()));

    assertThat(callers.poll(30, TimeUnit.SECONDS)).isNotNull().isNotEqualTo(Thread.currentThread());
  }

  @Test
  void anExecutorThatSubmitsCallsItselfDoesNotRunThemThereEither() throws InterruptedException {
    BlockingQueue<Thread> callers = new LinkedBlockingQueue<>();
    AtomicInteger taken = new AtomicInteger();
    use(task -> {
      if (taken.incrementAndGet() == 1) {
        // For example one that counts its tasks with a callback into the same library.
        dispatcher.execute("inner", () -> {});
      }
      task.run();
    });

    dispatcher.execute("outer", () -> callers.add(Thread.currentThread()));

    assertThat(callers.poll(30, TimeUnit.SECONDS)).isNotNull().isNotEqualTo(Thread.currentThread());
  }

  @Test
  void aClosedListenerGetsNoMoreCalls() throws InterruptedException {
    Dispatcher.Serial serial = dispatcher.serial(this, "listener");
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    List<String> calls = new CopyOnWriteArrayList<>();
    CountDownLatch afterwards = new CountDownLatch(1);
    serial.execute(() -> {
      begun.countDown();
      awaitQuietly(release);
      calls.add("running");
      afterwards.countDown();
    });
    assertThat(begun.await(30, TimeUnit.SECONDS)).isTrue();
    serial.execute(() -> calls.add("waiting"));

    serial.close();
    serial.execute(() -> calls.add("late"));
    release.countDown();

    assertThat(afterwards.await(30, TimeUnit.SECONDS)).isTrue();
    dispatcher.close();
    assertThat(calls).containsExactly("running");
  }

  @Test
  void aCallThatComesAfterTheEndIsStillMade() throws InterruptedException {
    CountDownLatch called = new CountDownLatch(1);
    dispatcher.close();

    dispatcher.execute("late", called::countDown);

    assertThat(called.await(30, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void onlyCallbacksHaveAnOwner() throws InterruptedException {
    BlockingQueue<Boolean> seen = new LinkedBlockingQueue<>();
    Object other = new Object();

    dispatcher
        .serial(this, "listener")
        .execute(() -> {
          seen.add(dispatcher.isCallingFor(this));
          seen.add(dispatcher.isCallingFor(other));
        });

    assertThat(seen.poll(30, TimeUnit.SECONDS)).isTrue();
    assertThat(seen.poll(30, TimeUnit.SECONDS)).isFalse();
    assertThat(dispatcher.isCallingFor(this)).isFalse();
  }

  @Test
  void aListenerThatThrowsWhatItDoesNotDeclareGetsTheNextCall() throws InterruptedException {
    Dispatcher.Serial serial = dispatcher.serial(this, "listener");
    CountDownLatch first = new CountDownLatch(1);
    CountDownLatch next = new CountDownLatch(1);

    serial.execute(() -> {
      first.countDown();
      DispatcherTest.<RuntimeException>throwUndeclared(new IOException("as Kotlin does"));
    });
    // The second call must run after the first has thrown, or is about to.
    first.await();
    serial.execute(next::countDown);

    assertThat(next.await(30, TimeUnit.SECONDS)).isTrue();
  }

  @SuppressWarnings("unchecked")
  private static <E extends Throwable> void throwUndeclared(Throwable e) throws E {
    throw (E) e;
  }

  @Test
  void aThreadCallsOnlyForTheOwnersThatItHasEnteredAndNotLeft() {
    Object outer = new Object();
    Object inner = new Object();
    try (Dispatcher other = new Dispatcher("other", Optional.empty(), time, time);
        var _ = dispatcher.enterFor(outer)) {
      assertThat(dispatcher.isCalling()).isTrue();
      assertThat(other.isCalling()).isFalse();
      assertThat(dispatcher.isCallingFor(inner)).isFalse();
      try (var _ = dispatcher.enterFor(inner)) {
        assertThat(List.of(outer, inner)).allMatch(dispatcher::isCallingFor);
      }
      assertThat(dispatcher.isCallingFor(inner)).isFalse();
      assertThat(dispatcher.isCallingFor(outer)).isTrue();
    }
    assertThat(dispatcher.isCalling()).isFalse();
  }
}
