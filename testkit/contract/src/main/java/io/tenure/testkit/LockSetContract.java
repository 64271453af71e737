package io.tenure.testkit;

import static io.tenure.testkit.Eventually.answer;
import static io.tenure.testkit.Eventually.eventually;
import static io.tenure.testkit.Eventually.failure;
import static io.tenure.testkit.Eventually.throughout;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.ClientClosedException;
import io.tenure.CoordinationClient;
import io.tenure.CoordinationEvent;
import io.tenure.DistributedLock;
import io.tenure.Lease;
import io.tenure.LossReason;
import io.tenure.fencing.FencingClaim;
import io.tenure.fencing.InMemoryFencingGuard;
import io.tenure.internal.queue.InternalClient;
import io.tenure.spi.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests locks that are acquired together, where the caller gets all of them or none.
abstract class LockSetContract extends ContractGroup {
  private static final List<String> BOTH = List.of("x", "y");

  LockSetContract(BackendContract contract) {
    super(contract);
  }

  private static DistributedLock both(TestClient member) {
    return member.client().lockAll(BOTH);
  }

  private void awaitEntriesInBoth(int count) {
    BOTH.forEach(name -> awaitEntries(lockQueue(name), count));
  }

  private long revision(String name) {
    List<Entry> entries = payloads(lockQueue(name));
    return entries.getLast().revision();
  }

  @Test
  void oneLeaseHoldsAllNamesWithOneToken() throws InterruptedException {
    TestClient a = clients.join("a");
    TestClient b = clients.join("b");
    Lease before = b.lock("y").acquire();
    before.close();

    try (Lease lease = both(a).acquire()) {
      assertThat(lease.token().isNewerThan(before.token())).isTrue();
      assertThat(revision("x")).isEqualTo(revision("y")).isEqualTo(lease.token().revision());
      assertThat(b.lock("x").tryAcquire()).isEmpty();
      assertThat(b.lock("y").tryAcquire()).isEmpty();
      assertThat(a.client().leases()).hasSize(1);
    }

    awaitEntriesInBoth(0);
    assertThat(both(b).tryAcquire()).isPresent();
  }

  @Test
  @Tag("core")
  void nothingIsHeldUnlessEverythingIs() throws InterruptedException {
    Lease held = clients.join("a").lock("y").acquire();
    TestClient b = clients.join("b");

    assertThat(both(b).tryAcquire()).isEmpty();
    awaitEntries(lockQueue("x"), 0);
    CompletableFuture<Lease> waiting = both(b).acquireAsync();
    awaitEntries(lockQueue("y"), 2);
    throughout(aWhile(), () -> assertThat(waiting).isNotDone());
    held.close();

    assertThat(answer(waiting).isHeld()).isTrue();
  }

  @Test
  void anyOrderOfNamesIsFreeOfDeadlocks() {
    List<String> names = List.of("x", "y", "z");
    Map<String, AtomicInteger> holders = new ConcurrentHashMap<>();
    AtomicInteger number = new AtomicInteger();

    inParallel(
        4,
        () -> {
          CoordinationClient client = clients.join("m" + number.incrementAndGet()).client();
          for (int round = 0; round < 5; round++) {
            List<String> some = new ArrayList<>(names);
            Collections.shuffle(some);
            some = some.subList(0, 2);
            try (Lease _ = client.lockAll(some).acquire()) {
              List<AtomicInteger> inside =
                  some.stream()
                      .map(name -> holders.computeIfAbsent(name, _ -> new AtomicInteger()))
                      .toList();
              inside.forEach(count -> assertThat(count.incrementAndGet()).isOne());
              inside.forEach(AtomicInteger::decrementAndGet);
            }
          }
          return client;
        });

    assertThat(holders).containsOnlyKeys(names);
  }

  @Test
  @Tag("core")
  void theLossOfOneNameEndsTheLeaseOnceAndFreesTheOthers() throws InterruptedException {
    TestClient a = clients.joinWithFrequentRenewals("a");
    Lease lease = both(a).acquire();
    revoke(lockQueue("y"));

    assertThat(answer(lease.lost())).isEqualTo(LossReason.REVOKED);
    // The event reaches the listeners independently of the future, so it may come later.
    a.events().await(CoordinationEvent.Lost.class);
    awaitEntriesInBoth(0);
    assertThat(lease.isHeld()).isFalse();
    assertThat(a.events().all(CoordinationEvent.Lost.class)).hasSize(1);
  }

  @Test
  void aWaiterThatLosesOneEntryEnqueuesAllAgainTogether() throws InterruptedException {
    Lease held = clients.join("a").lock("y").acquire();
    TestClient b = clients.joinWithFrequentRenewals("b");
    CompletableFuture<Lease> waiting = both(b).acquireAsync();
    awaitEntries(lockQueue("y"), 2);
    eventually(() -> assertThat(b.faults().openWatches()).isEqualTo(3));
    long before = revision("x");
    revoke(lockQueue("x"));

    eventually(() -> assertThat(revisions("x")).allMatch(revision -> revision > before).hasSize(1));
    awaitEntries(lockQueue("y"), 2);
    assertThat(revision("x")).isEqualTo(revision("y"));
    held.close();
    assertThat(answer(waiting).isHeld()).isTrue();
  }

  private List<Long> revisions(String name) {
    return payloads(lockQueue(name)).stream().map(it -> it.revision()).toList();
  }

  @Test
  void entriesWhoseAnswerWasLostAreAllRemovedWhenTheCallerGivesUp() {
    TestClient a = clients.join("a", settings -> settings.requestTimeout(shortTimeout()));
    a.faults().each(StoreCall.ENQUEUE).neverAnswer();
    CompletableFuture<Lease> gaveUp = both(a).acquireAsync();
    awaitEntriesInBoth(1);
    gaveUp.cancel(true);

    awaitEntriesInBoth(0);
  }

  @Test
  void aRepeatedRequestCreatesNothingTwice() {
    TestClient a = clients.join("a");
    a.faults().next(StoreCall.ENQUEUE).loseAnswer();

    Lease lease = answer(both(a).acquireAsync());

    assertThat(lease.isHeld()).isTrue();
    awaitEntriesInBoth(1);
    assertThat(revision("x")).isEqualTo(revision("y"));
  }

  /// The answer to the request that enqueues both names is lost, and one of its two entries is
  /// deleted before the client repeats the request.
  @Test
  void whatIsLeftOfALostRequestIsReplacedByAWholeOne() {
    TestClient a = clients.join("a");
    a.faults().next(StoreCall.ENQUEUE).loseAnswer();
    HeldCall repeated = a.faults().next(StoreCall.ENQUEUE).holdCall();
    CompletableFuture<Lease> waiting = both(a).acquireAsync();
    repeated.awaitCall();
    revoke(lockQueue("y"));
    repeated.deliver();

    Lease lease = answer(waiting);

    assertThat(revision("x")).isEqualTo(revision("y")).isEqualTo(lease.token().revision());
  }

  @Test
  @Tag("core")
  void aWaiterThatTimesOutIsInterruptedOrClosedLeavesNothing() throws InterruptedException {
    clients.join("a").lock("y").acquire();
    TestClient b = clients.join("b");
    assertThat(both(b).tryAcquire(Duration.ofMillis(50))).isEmpty();
    Caller<Lease> interrupted = Caller.start(() -> both(b).acquire());
    awaitEntries(lockQueue("y"), 2);
    interrupted.interrupt();
    assertThat(failure(interrupted.result())).isInstanceOf(InterruptedException.class);
    awaitEntries(lockQueue("x"), 0);
    CompletableFuture<Lease> closed = both(b).acquireAsync();
    awaitEntries(lockQueue("y"), 2);
    b.client().close();

    assertThat(failure(closed)).isInstanceOf(ClientClosedException.class);
    awaitEntries(lockQueue("x"), 0);
    awaitEntries(lockQueue("y"), 1);
  }

  @Test
  @Tag("core")
  void readersOfSeveralNamesHoldThemTogether() throws InterruptedException {
    Lease one = both(clients.join("a")).shared().acquire();
    TestClient b = clients.join("b");
    Lease other = b.client().lockAll(List.of("y", "z")).shared().acquire();

    assertThat(one.isHeld() && other.isHeld() && other.token().isShared()).isTrue();
    assertThat(both(b).tryAcquire()).isEmpty();
  }

  @Test
  void sixteenNamesTakeOneCallAndOneWrite() throws InterruptedException {
    TestClient a = clients.join("a");
    List<String> names = IntStream.range(0, 16).mapToObj(i -> "n" + i).toList();
    DistributedLock all = a.client().lockAll(names);
    all.acquire().close();
    long writes = fixture.writes();
    long calls = a.faults().calls(StoreCall.ENQUEUE);
    Lease lease = all.acquire();

    assertThat(fixture.writes() - writes).isOne();
    assertThat(a.faults().calls(StoreCall.ENQUEUE) - calls).isOne();
    assertThat(a.faults().calls(StoreCall.READ)).isZero();
    assertThat(lease.isHeld()).isTrue();
  }

  /// On etcd, a single attempt takes another path from 43 names on.
  @Test
  void theLargestBatchesAreTriedAndAwaitedAsAWhole() throws InterruptedException {
    InternalClient a = (InternalClient) clients.join("a").client();
    TestClient b = clients.join("b");
    int[] sizes =
        IntStream.of(42, 43, 64).map(it -> Math.min(it, a.maxNames())).distinct().toArray();
    for (int size : sizes) {
      List<String> names = IntStream.range(0, size).mapToObj(i -> size + "-" + i).toList();
      String last = names.get(size - 1);
      DistributedLock all = a.lockBatch(names);
      Lease tried = all.tryAcquire().orElseThrow();
      assertThat(b.lock(last).tryAcquire()).isEmpty();
      tried.close();

      Lease single = b.lock(last).acquire();
      assertThat(all.tryAcquire()).isEmpty();
      CompletableFuture<Lease> awaited = all.acquireAsync();
      awaitEntries(lockQueue(last), 2);
      assertThat(awaited).isNotDone();
      single.close();
      try (Lease lease = Eventually.answer(awaited)) {
        assertThat(lease.token()).isGreaterThan(single.token());
      }
    }
  }

  /// A lease on several locks has a name that combines their names. A guard must refuse that name,
  /// because it would compare a stale write only with writes under exactly the same set of locks,
  /// and miss newer holders of any single lock.
  @Test
  @Tag("core")
  void aGuardRefusesAllNamesTogetherAsOne() throws InterruptedException {
    TestClient a = clients.join("a");
    Lease lease = both(a).acquire();

    assertThatThrownBy(() -> FencingClaim.of(lease, "a"))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new InMemoryFencingGuard().admit(lease.name(), lease.token()))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> a.cells().guardedBy(lease))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  @Tag("core")
  void namesThatCannotBeLockedTogetherAreRefusedAtOnce() {
    CoordinationClient client = clients.join("a").client();
    List<String> tooMany = IntStream.range(0, 17).mapToObj(i -> "n" + i).toList();

    assertThatThrownBy(() -> client.lockAll(List.of())).hasMessageContaining("1 to 16 names");
    assertThatThrownBy(() -> client.lockAll(tooMany)).hasMessageContaining("not 17");
    assertThatThrownBy(() -> client.lockAll(List.of("x", "x")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'x' is there twice");
    assertThatThrownBy(() -> client.lockAll(List.of("x", "")))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(client.lockAll(BOTH)::holder)
        .isInstanceOf(UnsupportedOperationException.class);
  }
}
