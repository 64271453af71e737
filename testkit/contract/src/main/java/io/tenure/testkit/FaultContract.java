package io.tenure.testkit;

import static io.tenure.testkit.Eventually.answer;
import static io.tenure.testkit.Eventually.eventually;
import static io.tenure.testkit.Eventually.failure;
import static io.tenure.testkit.Eventually.throughout;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.tenure.BackendRefusedException;
import io.tenure.BackendUnavailableException;
import io.tenure.Candidate;
import io.tenure.CoordinationEvent;
import io.tenure.CoordinationException;
import io.tenure.Expected;
import io.tenure.Lease;
import io.tenure.OutcomeUnknownException;
import io.tenure.spi.StoreException.Outcome;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests every kind of failure at every call to the store. Calls must be retried, and no entry may
/// be orphaned.
abstract class FaultContract extends ContractGroup {
  /// The timeout for tests that would fail if a busy machine made a request time out.
  private static final Duration LONG_REQUEST_TIMEOUT = Duration.ofSeconds(3);

  /// The calls whose failure reaches the user.
  private static final Set<StoreCall> NOT_RETRIED =
      Set.of(StoreCall.READ, StoreCall.GET, StoreCall.WRITE);

  FaultContract(BackendContract contract) {
    super(contract);
  }

  /// Creates a client that has a short request timeout and renews its session often.
  private TestClient withShortTimeout(String candidate) {
    return clients.join(
        candidate,
        settings -> settings.requestTimeout(shortTimeout()).renewEvery(fixture.renewEvery()));
  }

  /// Creates the client into which the test injects a fault for the given call. For `OPEN_SESSION`
  /// the client gets a short TTL. Both the attempt to open a session and the expiry of a session
  /// whose answer was lost can take a whole TTL, and the test waits for them.
  private TestClient victim(StoreCall call) {
    if (call == StoreCall.OPEN_SESSION) {
      return clients.joinShortLived("a");
    }
    // A test of REMOVE needs the long timeout too. If an enqueue request timed out, the client
    // would delete the entry with WITHDRAW instead of REMOVE.
    return NOT_RETRIED.contains(call) || call == StoreCall.REMOVE
        ? clients.joinWithFrequentRenewals("a", it -> it.requestTimeout(LONG_REQUEST_TIMEOUT))
        : withShortTimeout("a");
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"UPDATE", "LIST", "CHANGE"})
  void everyCallSucceedsAlthoughOneAnswerIsLost(StoreCall call) throws InterruptedException {
    TestClient a = victim(call);
    prepare(a, call);
    a.faults().next(call).loseAnswer();
    makeEveryCall(a, call);
    assertThat(a.faults().pending(call)).as("the fault took place").isZero();
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"UPDATE", "LIST", "CHANGE"})
  void everyCallSucceedsAlthoughOneIsNeverAnswered(StoreCall call) throws InterruptedException {
    TestClient a = victim(call);
    prepare(a, call);
    a.faults().next(call).neverAnswer();
    makeEveryCall(a, call);
    assertThat(a.faults().pending(call)).as("the fault took place").isZero();
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"UPDATE", "LIST", "CHANGE"})
  void everyCallSucceedsAlthoughOneIsNotSent(StoreCall call) throws InterruptedException {
    TestClient a = victim(call);
    prepare(a, call);
    a.faults().next(call).fail(Outcome.NOT_DONE);
    makeEveryCall(a, call);
    assertThat(a.faults().pending(call)).as("the fault took place").isZero();
  }

  /// Makes the client call `WITHDRAW` if that is the call under test. A client uses `WITHDRAW` only
  /// to delete an entry whose enqueue request was never answered, so this method leaves the next
  /// enqueue request unanswered.
  private static void prepare(TestClient a, StoreCall call) {
    if (call == StoreCall.WITHDRAW) {
      a.faults().next(StoreCall.ENQUEUE).neverAnswer();
    }
  }

  /// Makes every kind of call to the store, in a fixed order.
  private void makeEveryCall(TestClient a, StoreCall faulty) throws InterruptedException {
    CompletableFuture<Lease> gaveUp = a.lock("given-up").acquireAsync();
    eventually(() -> assertThat(a.faults().calls(StoreCall.ENQUEUE)).isPositive());
    if (faulty == StoreCall.WITHDRAW) {
      awaitEntries(lockQueue("given-up"), 1);
    }
    if (!gaveUp.cancel(true)) {
      answer(gaveUp).close();
    }
    awaitEntries(lockQueue("given-up"), 0);

    TestClient b = clients.join("b");
    Lease blocker = b.lock("x").acquire();
    CompletableFuture<Lease> waiting = a.lock("x").acquireAsync();
    awaitEntries(lockQueue("x"), 2);
    // Wait for the watch before the blocker releases the lock. If the waiter's entry were alone
    // when the client reads the queue, the client would get the lock without calling WATCH_ENTRY.
    eventually(() -> assertThat(a.faults().calls(StoreCall.WATCH_ENTRY)).isPositive());
    if (faulty == StoreCall.HEARTBEAT) {
      long beats = a.faults().calls(StoreCall.HEARTBEAT);
      eventually(() -> assertThat(a.faults().calls(StoreCall.HEARTBEAT)).isGreaterThan(beats + 1));
    }
    blocker.close();
    if (faulty == StoreCall.WATCH_ENTRY) {
      // The fault may have swallowed the watch's event, so make the client watch again. Otherwise
      // only its periodic read of the queue would notice the release.
      a.faults().disruptWatches();
    }
    Lease lease = answer(waiting);
    assertThat(lease.isHeld()).isTrue();

    if (NOT_RETRIED.contains(faulty)) {
      readAndWrite(a, faulty);
    }
    Recorder<Optional<Candidate>> seen = new Recorder<>();
    a.election("e").observe(seen);
    eventually(() -> assertThat(a.faults().calls(StoreCall.WATCH)).isPositive());
    if (faulty == StoreCall.WATCH) {
      // The fault may have kept the watch from starting, and the client would then wait forever.
      // End the watch, so that the client starts a new watch.
      a.faults().disruptWatches();
    }
    eventually(() -> assertThat(seen.all()).isNotEmpty());

    lease.close();
    assertThat(lease.isHeld()).isFalse();
    try (Lease next = b.lock("x").acquire()) {
      assertThat(next.token().isNewerThan(lease.token())).isTrue();
    }
    a.client().close();
  }

  private static void readAndWrite(TestClient a, StoreCall faulty) throws InterruptedException {
    try {
      a.election("e").leader();
    } catch (BackendUnavailableException _) {
      assertThat(faulty).isEqualTo(StoreCall.READ);
    }
    try {
      a.cells().get("cell");
      assertThat(a.cells().compareAndSwap("cell", Expected.absent(), new byte[1]).swapped())
          .isTrue();
    } catch (OutcomeUnknownException _) {
      assertThat(faulty).isEqualTo(StoreCall.WRITE);
    } catch (BackendUnavailableException _) {
      assertThat(faulty).isIn(StoreCall.GET, StoreCall.WRITE);
    }
    deleteIfThere(a, "cell");
  }

  private static void deleteIfThere(TestClient a, String key) throws InterruptedException {
    var cell = a.cells().get(key);
    if (cell.isPresent()) {
      a.cells().delete(key, Expected.version(cell.get().version()));
    }
  }

  @Test
  void anEnqueueWhoseAnswerWasLostIsRepeatedAndMakesOneEntry() throws InterruptedException {
    TestClient a = clients.join("a");
    a.faults().next(StoreCall.ENQUEUE).loseAnswer();
    a.faults().next(StoreCall.ENQUEUE).loseAnswer();
    Lease lease = a.lock("x").acquire();

    assertThat(a.faults().calls(StoreCall.ENQUEUE)).isEqualTo(3);
    assertThat(entries(lockQueue("x"))).hasSize(1);
    lease.close();
    assertThat(entries(lockQueue("x"))).isEmpty();
  }

  @Test
  void aRemovalWhoseAnswerWasLostIsRepeatedUntilItIsDefinite() throws InterruptedException {
    TestClient a = clients.join("a");
    Lease lease = a.lock("x").acquire();
    a.faults().next(StoreCall.REMOVE).fail(Outcome.NOT_DONE);
    a.faults().next(StoreCall.REMOVE).fail(Outcome.UNKNOWN);
    a.faults().next(StoreCall.REMOVE).loseAnswer();
    answer(lease.releaseAsync());

    assertThat(a.faults().calls(StoreCall.REMOVE)).isEqualTo(4);
    assertThat(entries(lockQueue("x"))).isEmpty();
  }

  @Test
  void aCloseWhoseAnswerWasLostLeavesNothingBehind() throws InterruptedException {
    TestClient a = clients.join("a");
    a.lock("x").acquire();
    a.faults().next(StoreCall.CLOSE_SESSION).loseAnswer();
    a.client().close();
    awaitEntries(lockQueue("x"), 0);
  }

  @Test
  void aWaiterWhoseWatchIsDisruptedReadsItsPlaceAgain() throws InterruptedException {
    Lease first = clients.join("a").lock("x").acquire();
    TestClient b = clients.join("b");
    b.faults().next(StoreCall.WATCH_ENTRY).neverAnswer();
    b.faults().next(StoreCall.WATCH_ENTRY).neverAnswer();
    CompletableFuture<Lease> waiting = b.lock("x").acquireAsync();
    awaitEntries(lockQueue("x"), 2);
    eventually(() -> assertThat(b.faults().calls(StoreCall.WATCH_ENTRY)).isEqualTo(2));
    first.close();

    throughout(aWhile(), () -> assertThat(waiting).isNotDone());
    b.faults().disruptWatches();
    assertThat(answer(waiting).isHeld()).isTrue();
  }

  @Test
  void aWaiterWhoseNotificationWasLostIsGrantedAfterAPeriodicRead() throws InterruptedException {
    Lease first = clients.join("a").lock("x").acquire();
    TestClient b =
        clients.join(
            "b",
            settings -> settings.scheduler(TestScheduler.withLongestDelay(Duration.ofMillis(300))));
    b.faults().each(StoreCall.WATCH_ENTRY).neverAnswer();
    CompletableFuture<Lease> waiting = b.lock("x").acquireAsync();
    awaitEntries(lockQueue("x"), 2);
    first.close();

    assertThat(answer(waiting).isHeld()).isTrue();
  }

  @Test
  void aWaiterSurvivesAnOutageOfItsConnectionThatOutlastsItsSession() throws InterruptedException {
    Lease first = clients.join("a").lock("x").acquire();
    TestClient b = clients.joinShortLived("b");
    CompletableFuture<Lease> waiting = b.lock("x").acquireAsync();
    awaitEntries(lockQueue("x"), 2);
    b.cutOff();
    awaitEntries(lockQueue("x"), 1);
    b.heal();
    awaitEntries(lockQueue("x"), 2);

    first.close();
    assertThat(answer(waiting).isHeld()).isTrue();
  }

  @Test
  void anAcquireOutlastsAnUnreachableStore() throws InterruptedException {
    // The store may still open a session after this client has given up on the request. Only expiry
    // ends such a session, so this client does not get the usual long TTL.
    TestClient a =
        clients.joinWithFrequentRenewals(
            "a", it -> it.leaseTtl(traits.defaultTtl()).requestTimeout(shortTimeout()));
    a.cutOff();
    CompletableFuture<Lease> acquiring = a.lock("x").acquireAsync();
    a.events().await(CoordinationEvent.Retrying.class);
    a.heal();
    assertThat(answer(acquiring).isHeld()).isTrue();
  }

  @Test
  void tryAcquireOnAnUnreachableStoreFailsInsteadOfReturningEmpty() {
    // The store may still open a session after this client has given up on the request. Only expiry
    // ends such a session, so this client gets a short TTL.
    TestClient a = clients.joinShortLived("a", it -> it.requestTimeout(shortTimeout()));
    a.cutOff();
    assertThatExceptionOfType(BackendUnavailableException.class)
        .isThrownBy(() -> a.lock("x").tryAcquire());
    assertThatExceptionOfType(BackendUnavailableException.class)
        .isThrownBy(() -> a.lock("x").tryAcquire(Duration.ofMillis(300)));
    assertThat(failure(a.lock("x").tryAcquireAsync()))
        .isInstanceOf(BackendUnavailableException.class);
  }

  @Test
  void aPermanentRefusalFailsTheCall() {
    TestClient a = clients.join("a");
    a.faults().next(StoreCall.OPEN_SESSION).fail(Outcome.REFUSED);
    assertThatExceptionOfType(BackendRefusedException.class)
        .isThrownBy(() -> a.lock("x").acquire());
    a.faults().next(StoreCall.ENQUEUE).fail(Outcome.REFUSED);
    assertThatExceptionOfType(BackendRefusedException.class)
        .isThrownBy(() -> a.lock("x").acquire());
    a.faults().next(StoreCall.READ).fail(Outcome.REFUSED);
    assertThatExceptionOfType(CoordinationException.class).isThrownBy(() -> a.lock("x").holder());
    a.faults().next(StoreCall.READ).fail(Outcome.REFUSED);
    assertThat(failure(a.lock("x").holderAsync())).isInstanceOf(BackendRefusedException.class);
  }

  @Test
  void aSessionThatHasExpiredWhenItIsUsedIsReplaced() throws InterruptedException {
    TestClient a = clients.join("a");
    a.lock("warm").acquire().close();
    fixture.expireSession(a.session());
    assertThat(a.lock("x").acquire().isHeld()).isTrue();
  }

  @Test
  void aDisconnectedClientClosesInBoundedTime() throws InterruptedException {
    TestClient a = clients.joinShortLived("a");
    a.lock("x").acquire();
    a.cutOff();
    Caller<Boolean> closing =
        Caller.start(() -> {
          a.client().close();
          return true;
        });
    assertThat(answer(closing.result())).isTrue();
    awaitEntries(lockQueue("x"), 0);
  }
}
