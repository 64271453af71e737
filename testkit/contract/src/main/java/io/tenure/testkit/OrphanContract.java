package io.tenure.testkit;

import static io.tenure.testkit.Eventually.answer;
import static io.tenure.testkit.Eventually.eventually;
import static io.tenure.testkit.Eventually.failure;
import static io.tenure.testkit.Eventually.throughout;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationEvent;
import io.tenure.Lease;
import io.tenure.spi.StoreException.Outcome;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/// Tests for known bugs of other libraries that leave orphaned queue entries. The tests cite the
/// bug reports.
abstract class OrphanContract extends ContractGroup {
  OrphanContract(BackendContract contract) {
    super(contract);
  }

  @Test
  @DisplayName("Immortal locks: an enqueue whose answer was lost is found and removed")
  void anEntryWhoseAnswerWasLostIsRemovedWhenItsCallerGivesUp() throws InterruptedException {
    // Guards against Curator's bug CURATOR-79: the store created an entry, but the answer was lost.
    // The orphaned entry then blocked every client.
    TestClient a = clients.join("a", settings -> settings.requestTimeout(shortTimeout()));
    a.faults().each(StoreCall.ENQUEUE).neverAnswer();
    a.faults().next(StoreCall.WITHDRAW).loseAnswer();
    CompletableFuture<Lease> gaveUp = a.lock("x").acquireAsync();
    awaitEntries(lockQueue("x"), 1);
    gaveUp.cancel(true);

    awaitEntries(lockQueue("x"), 0);
    assertThat(clients.join("b").lock("x").tryAcquire()).get().matches(Lease::isHeld);
  }

  /// The client has sent its enqueue request twice, and the first request may still be in transit.
  /// That request would recreate the entry after a plain removal, so the release must use
  /// `WITHDRAW`, which also makes the store ignore late requests.
  @Test
  void anEntryWhoseEnqueueWasRepeatedIsWithdrawnAtItsRelease() throws InterruptedException {
    TestClient a = clients.join("a");
    a.faults().next(StoreCall.ENQUEUE).fail(Outcome.UNKNOWN);
    Lease lease = a.lock("x").acquire();
    CompletableFuture<Lease> next = clients.join("b").lock("x").acquireAsync();
    awaitEntries(lockQueue("x"), 2);

    answer(lease.releaseAsync());

    assertThat(a.faults().calls(StoreCall.WITHDRAW)).isPositive();
    answer(next).close();
    assertThat(a.lock("x").acquire().isHeld()).isTrue();
  }

  @Test
  @DisplayName("Immortal locks: nothing renews an acquire that was interrupted")
  void anInterruptedAcquireLeavesNoEntryThatRenewalsKeepAlive() throws InterruptedException {
    // Guards against Redisson's issue 2714: its renewal timer (the watchdog) kept renewing a lock
    // that no caller held.
    TestClient a = clients.join("a");
    HeldAnswer enqueued = a.faults().next(StoreCall.ENQUEUE).holdAnswer();
    Caller<Lease> caller = Caller.start(() -> a.lock("x").acquire());
    enqueued.awaitAnswer();
    caller.interrupt();
    assertThat(failure(caller.result())).isInstanceOf(InterruptedException.class);
    enqueued.deliver();

    awaitEntries(lockQueue("x"), 0);
    throughout(aWhile(), () -> assertThat(entries(lockQueue("x"))).isEmpty());
    assertThat(a.client().health().held()).isZero();
  }

  @Test
  @DisplayName("Immortal locks: a failed release is repeated while its session is renewed")
  void aFailedReleaseIsRepeatedWhileItsSessionIsRenewed() throws InterruptedException {
    TestClient a = clients.joinWithFrequentRenewals("a");
    Lease kept = a.lock("kept").acquire();
    Lease released = a.lock("x").acquire();
    a.faults().next(StoreCall.REMOVE).fail(Outcome.UNKNOWN);
    released.close();

    awaitEntries(lockQueue("x"), 0);
    assertThat(kept.isHeld()).isTrue();
  }

  @Test
  @DisplayName("A waiter that timed out is not granted the lock later")
  void aWaiterThatTimedOutIsNeverGranted() throws InterruptedException {
    // Guards against jetcd's issue 291: the lock was granted to a call that had already timed out
    // and returned.
    Lease holder = clients.join("a").lock("x").acquire();
    Duration wait = Duration.ofMillis(501);
    HeldTimers timeout = new HeldTimers(wait);
    TestClient b = clients.join("b", settings -> settings.scheduler(timeout));
    CompletableFuture<Optional<Lease>> timed = b.lock("x").tryAcquireAsync(wait);
    awaitEntries(lockQueue("x"), 2);
    timeout.fire();
    assertThat(answer(timed)).isEmpty();
    holder.close();

    awaitEntries(lockQueue("x"), 0);
    throughout(aWhile(), () -> assertThat(entries(lockQueue("x"))).isEmpty());
    assertThat(b.events().all(CoordinationEvent.Acquired.class)).isEmpty();
  }

  @Test
  @DisplayName("Leaks: a client that had faults leaves no thread, key or watch")
  void aClientThatHadFaultsLeavesNothing() throws InterruptedException {
    TestClient a =
        clients.joinWithFrequentRenewals("a", settings -> settings.requestTimeout(shortTimeout()));
    TestClient b = clients.joinWithFrequentRenewals("b");
    Lease held = b.lock("x").acquire();
    a.faults().next(StoreCall.ENQUEUE).neverAnswer();
    a.faults().next(StoreCall.WATCH_ENTRY).neverAnswer();
    CompletableFuture<Lease> waiting = a.lock("x").acquireAsync();
    a.latch("e").start();
    a.election("e").observe(_ -> {});
    eventually(() -> assertThat(a.faults().calls(StoreCall.ENQUEUE)).isGreaterThan(2));
    a.faults().disruptWatches();
    fixture.expireSession(a.session());
    held.close();
    answer(waiting);
    a.faults().next(StoreCall.REMOVE).neverAnswer();
    a.faults().next(StoreCall.CLOSE_SESSION).loseAnswer();
    a.client().close();

    awaitEntries(lockQueue("x"), 0);
    assertThat(b.election("e").leader()).isEqualTo(Optional.empty());
  }
}
