package io.tenure.testkit;

import static io.tenure.testkit.Eventually.answer;
import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationEvent;
import io.tenure.LeaderLatch;
import io.tenure.LeadershipListener;
import io.tenure.Lease;
import io.tenure.LossReason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that user callbacks run on the user's executor, run in order, and cannot disturb the
/// library.
abstract class ExecutorContract extends ContractGroup {
  ExecutorContract(BackendContract contract) {
    super(contract);
  }

  @Test
  void everyCallbackRunsOnTheUsersExecutor() throws InterruptedException {
    ExecutorService executor =
        Executors.newFixedThreadPool(2, task -> new Thread(task, "users-thread"));
    try {
      Recorder<String> threads = new Recorder<>();
      TestClient a =
          clients.joinWithFrequentRenewals(
              "a",
              settings ->
                  settings
                      .executor(executor)
                      .onEvent(_ -> threads.accept(Thread.currentThread().getName())));
      LeaderLatch latch = a.latch("e");
      latch.addListener(
          new LeadershipListener() {
            @Override
            public void elected(Lease lease) {
              threads.accept(Thread.currentThread().getName());
            }
          });
      Lease term = latch.start().await();
      term.lost().thenRun(() -> threads.accept(Thread.currentThread().getName()));
      HeldAnswer enqueued = a.faults().next(StoreCall.ENQUEUE).holdAnswer();
      CompletableFuture<Lease> lock = a.lock("x").acquireAsync();
      CompletableFuture<Void> noted =
          lock.thenAccept(_ -> threads.accept(Thread.currentThread().getName()));
      enqueued.awaitAnswer();
      enqueued.deliver();
      answer(noted);
      Recorder<String> observed = new Recorder<>();
      a.election("e").observe(_ -> observed.accept(Thread.currentThread().getName()));
      eventually(() -> assertThat(observed.all()).hasSize(1));
      revoke(electionQueue("e"));
      answer(term.lost());
      eventually(() -> assertThat(observed.all().size()).isGreaterThan(1));
      a.client().close();

      assertThat(threads.all()).isNotEmpty().containsOnly("users-thread");
      assertThat(observed.all()).containsOnly("users-thread");
    } finally {
      executor.shutdownNow();
    }
  }

  @Test
  void anExecutorThatRejectsEverythingLosesNoCallback() throws InterruptedException {
    TestClient a =
        clients.joinWithFrequentRenewals(
            "a",
            settings ->
                settings.executor(_ -> {
                  throw new RejectedExecutionException("planned: full");
                }));
    LatchEvents latchEvents = new LatchEvents();
    LeaderLatch latch = a.latch("e").start();
    latch.addListener(latchEvents);
    Lease term = latch.await();
    assertThat(answer(a.lock("x").acquireAsync()).isHeld()).isTrue();
    revoke(electionQueue("e"));

    answer(term.lost());
    latchEvents.reported().await("the loss", event -> event.startsWith("lost " + term.token()));
    a.events().await(CoordinationEvent.Lost.class);
  }

  @Test
  @Tag("full")
  void anExecutorThatRunsInTheCallersThreadDoesNotDelayRenewals() throws InterruptedException {
    CountDownLatch end = new CountDownLatch(1);
    TestClient a =
        clients.joinWithFrequentRenewals("a", settings -> settings.executor(Runnable::run));
    try {
      LeaderLatch latch = a.latch("e").start();
      latch.addListener(blockingUntil(end));
      Lease term = latch.await();
      awaitRenewals(term);
    } finally {
      end.countDown();
    }
  }

  @Test
  void callbacksThatBlockEveryThreadDoNotDelayRenewals() throws InterruptedException {
    CountDownLatch end = new CountDownLatch(1);
    ExecutorService executor = Executors.newSingleThreadExecutor();
    try {
      TestClient a = clients.joinWithFrequentRenewals("a", settings -> settings.executor(executor));
      LeaderLatch latch = a.latch("e").start();
      latch.addListener(blockingUntil(end));
      Lease term = latch.await();
      Lease lock = a.lock("x").acquire();
      awaitRenewals(term);
      assertThat(lock.isHeld()).isTrue();
      end.countDown();
      a.client().close();
    } finally {
      end.countDown();
      executor.shutdownNow();
    }
  }

  /// Waits until the lease's deadline has moved by more than the fixture's TTL.
  private void awaitRenewals(Lease lease) {
    long latest = lease.remaining().toNanos() + System.nanoTime();
    eventually(() ->
        assertThat(System.nanoTime() + lease.remaining().toNanos() - latest)
            .isGreaterThan(fixture.ttl().toNanos()));
    assertThat(lease.isHeld()).isTrue();
  }

  private static LeadershipListener blockingUntil(CountDownLatch end) {
    return new LeadershipListener() {
      @Override
      public void elected(Lease lease) {
        try {
          end.await();
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
        }
      }
    };
  }

  @Test
  void aListenerThatThrowsIsReportedAndAffectsNoOther() throws InterruptedException {
    TestClient a = clients.joinWithFrequentRenewals("a");
    LeaderLatch latch = a.latch("e").start();
    LatchEvents latchEvents = new LatchEvents();
    latch.addListener(
        new LeadershipListener() {
          @Override
          public void elected(Lease lease) {
            throw new AssertionError("planned");
          }

          @Override
          public void lost(Lease lease, LossReason reason) {
            throw new IllegalStateException("planned");
          }
        });
    latch.addListener(latchEvents);
    Lease first = latch.await();
    assertThat(a.events().await(CoordinationEvent.CallbackFailed.class).cause())
        .hasMessage("planned");
    revoke(electionQueue("e"));

    latchEvents.reported().await("the loss", event -> event.startsWith("lost " + first.token()));
    assertThat(latch.await().token().isNewerThan(first.token())).isTrue();
    eventually(() ->
        assertThat(a.events().all(CoordinationEvent.CallbackFailed.class)).hasSizeBetween(2, 3));
  }

  @Test
  void anEventListenerThatThrowsAffectsNoOther() throws InterruptedException {
    TestClient a =
        clients.join(
            "a",
            settings ->
                settings.onEvent(_ -> {
                  throw new IllegalStateException("planned");
                }));
    try (Lease lease = a.lock("x").acquire()) {
      assertThat(lease.isHeld()).isTrue();
    }
  }

  @Test
  void aCallbackMayCallTheLibraryAndBlock() {
    TestClient a = clients.join("a");
    CompletableFuture<Lease> inner = new CompletableFuture<>();
    a.lock("x")
        .acquireAsync()
        .thenAccept(lease -> {
          try {
            lease.close();
            inner.complete(a.lock("x").acquire());
          } catch (InterruptedException e) {
            inner.completeExceptionally(e);
          }
        });
    assertThat(answer(inner).isHeld()).isTrue();
  }

  @Test
  void aListenerMayCloseItsLatch() throws InterruptedException {
    // A close that waited for its own caller would take the drain time, and so outlast the test.
    LeaderLatch latch = clients.join("a").latch("e").drainWithin(Eventually.BOUND.multipliedBy(2));
    CompletableFuture<Lease> closed = new CompletableFuture<>();
    latch.addListener(
        new LeadershipListener() {
          @Override
          public void released(Lease lease) {
            latch.close();
            closed.complete(lease);
          }
        });
    latch.start().await();
    latch.resignAsync();
    assertThat(answer(closed).isHeld()).isFalse();
    awaitEntries(electionQueue("e"), 0);
  }
}
