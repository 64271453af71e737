package io.tenure.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.tenure.CoordinationClient;
import io.tenure.CoordinationEvent;
import io.tenure.CoordinationEvent.SessionLost;
import io.tenure.FencingToken;
import io.tenure.Lease;
import io.tenure.LossReason;
import io.tenure.fencing.Admission;
import io.tenure.fencing.ClaimRefusedException;
import io.tenure.fencing.FencingClaim;
import io.tenure.fencing.FencingVerifier;
import io.tenure.fencing.InMemoryFencingGuard;
import io.tenure.internal.testkit.StoreAnswers;
import io.tenure.spi.Enqueued;
import io.tenure.spi.StoreConnection;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import io.tenure.spi.StoreSession;
import io.tenure.testkit.Eventually;
import io.tenure.testkit.WatchedEntry;
import io.tenure.testkit.server.EtcdFiles;
import io.tenure.testkit.server.NeedsStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real restores while a client holds a lease, and how they are distinguished from a restart.
@NeedsStore("etcd")
@Tag("full")
class RestoreTest {
  /// Longer than the outage, so that no session expires.
  private static final Duration TTL = Duration.ofSeconds(60);

  @TempDir Path directory;
  private EtcdFiles files;
  private CoordinationClient client;
  private final List<CoordinationEvent> events = new CopyOnWriteArrayList<>();

  @BeforeEach
  void open() {
    files = EtcdFiles.in(directory);
    client =
        CoordinationClient.builder(EtcdBackend.connect(files.server().url()))
            .leaseTtl(TTL)
            .safetyMargin(Duration.ofMillis(200))
            .renewEvery(Duration.ofMillis(500))
            .onEvent(events::add)
            .build();
  }

  @AfterEach
  void close() {
    client.close();
    files.close();
  }

  /// Writes what the restored store will not contain.
  private void write() throws Exception {
    for (int i = 0; i < 20; i++) {
      client.lock("other").acquire().close();
    }
  }

  private void assertRegressed(Lease lease, String what) throws Exception {
    assertThat(Eventually.answer(lease.lost())).isEqualTo(LossReason.STORE_REGRESSED);
    assertThat(lease.isHeld()).isFalse();
    Eventually.until("the event", () -> sessionsLost().size() == 1);
    SessionLost end = sessionsLost().getFirst();
    assertThat(end.reason()).isEqualTo(LossReason.STORE_REGRESSED);
    assertThat(end.cause().orElseThrow())
        .hasMessageContaining(what)
        .hasMessageContaining("raise the generation");
  }

  private List<SessionLost> sessionsLost() {
    return events.stream()
        .filter(SessionLost.class::isInstance)
        .map(SessionLost.class::cast)
        .toList();
  }

  private FencingToken nextToken() throws Exception {
    try (Lease lease = Eventually.answer(client.lock("x").acquireAsync())) {
      return lease.token();
    }
  }

  @Test
  void aRestartOnTheSameDataEndsNoSession() throws Exception {
    Lease lease = client.lock("x").acquire();
    write();
    files.server().restart();
    try (Lease other = Eventually.answer(client.lock("y").acquireAsync())) {
      assertThat(other.token().isNewerThan(lease.token())).isTrue();
    }
    assertThat(lease.isHeld()).isTrue();
    assertThat(sessionsLost()).isEmpty();
  }

  @Test
  void anOlderCopyOfTheDataIsDetectedAlthoughItContainsTheSession() throws Exception {
    Lease lease = client.lock("x").acquire();
    Path copy = files.copy();
    write();
    files.replaceBy(copy);
    assertRegressed(lease, "went back in time");
  }

  /// The newest release is checked, but the entry that comes back was released earlier.
  @Test
  void lostReleasesAreDetectedAfterACompactionAndAlthoughTheRevisionHasCaughtUp() throws Exception {
    try (StoreConnection backend =
        EtcdBackend.connect(files.server().url()).open(StoreTest.spec(TTL, StoreTest.TIMEOUT))) {
      StoreSession session = Eventually.answer(backend.openSession());
      Enqueued held = Eventually.answer(session.enqueue(StoreTest.queue(), StoreTest.entry()));
      enqueueAndRemove(session);
      try (Etcd etcd = Etcd.at(files.server())) {
        etcd.compact();
      }
      Eventually.answer(session.heartbeat());
      Path copy = files.copy();
      Eventually.until(
          "the restarted server answers a heartbeat",
          () -> Eventually.answer(session.heartbeat().handle((_, error) -> error == null)));
      Eventually.answer(session.remove(held.self()));
      enqueueAndRemove(session);
      Eventually.answer(session.heartbeat());

      files.replaceBy(copy);
      write();

      CompletableFuture<StoreException> ended = session.ended().toCompletableFuture();
      Eventually.until(
          "a heartbeat ends the session",
          () -> Eventually.answer(session.heartbeat().handle((_, _) -> ended.isDone())));
      assertThat(ended.join().outcome()).isEqualTo(Outcome.STORE_REGRESSED);
      assertThat(ended.join()).hasMessageContaining("to before revision");
    }
  }

  private static void enqueueAndRemove(StoreSession session) {
    Enqueued own = Eventually.answer(session.enqueue(StoreTest.queue(), StoreTest.entry()));
    Eventually.answer(session.remove(own.self()));
  }

  @Test
  void lostDataIsDetectedAndClientsContinue() throws Exception {
    Lease lease = client.lock("x").acquire();
    write();
    files.replaceBy(directory.resolve("nothing"));
    assertRegressed(lease, "went back in time");
    // The operator has to make sure that tokens grow.
    Eventually.answer(client.lock("x").acquireAsync());
  }

  @Test
  void numbersFromTheClockTellTheHoldersOfARepeatedTokenApart() throws Exception {
    InMemoryFencingGuard guard = new InMemoryFencingGuard();
    FencingVerifier verifier = FencingVerifier.builder().marksInMemory().build();
    FencingClaim former = FencingClaim.of(client.lock("x").acquire(), "former");
    long first = System.currentTimeMillis() * 1000;
    guard.admitOnce("x", former.token(), first, () -> {});
    verifier.admit("x", former.withSequence(first)).close();
    client.close();

    files.replaceBy(directory.resolve("nothing"));
    client = CoordinationClient.create(EtcdBackend.connect(files.server().url()));
    FencingClaim next = FencingClaim.of(client.lock("x").acquire(), "next");
    long number = System.currentTimeMillis() * 1000;

    assertThat(next.token()).isEqualTo(former.token());
    assertThat(guard.admitOnce("x", next.token(), number, () -> {})).isEqualTo(Admission.APPLY);
    assertThat(guard.admitOnce("x", former.token(), first + 1, () -> {}))
        .isEqualTo(Admission.OVERTAKEN);
    verifier.admit("x", next.withSequence(number)).close();
    assertThatExceptionOfType(ClaimRefusedException.class)
        .isThrownBy(() -> verifier.admit("x", former.withSequence(first + 1)));
  }

  @Test
  void aRestoredSnapshotIsNoticedAndARaisedGenerationKeepsTokensGrowing() throws Exception {
    Path snapshot = files.snapshot();
    Lease lease = client.lock("x").acquire();
    write();
    files.replaceBy(files.restored(snapshot));
    assertRegressed(lease, "went back in time");

    client.close();
    try (Etcd etcd = Etcd.at(files.server())) {
      etcd.put("tenure/default/generation", "1".getBytes(UTF_8));
    }
    client = CoordinationClient.create(EtcdBackend.connect(files.server().url()));
    assertThat(nextToken().isNewerThan(lease.token())).isTrue();
  }

  @Test
  void aSnapshotThatIsRestoredAsAnotherClusterIsNoticedWhateverItsRevision() throws Exception {
    Lease lease = client.lock("x").acquire();
    Path snapshot = files.snapshot();
    files.replaceBy(files.restored(snapshot, "--initial-cluster-token=second"));
    assertRegressed(lease, "another etcd cluster answers");
  }

  @Test
  void aSnapshotThatIsRestoredWithABumpedRevisionLosesItsSessionsAndItsTokensGrow()
      throws Exception {
    Path snapshot = files.snapshot();
    Lease lease = client.lock("x").acquire();
    write();
    files.replaceBy(files.restored(snapshot, "--bump-revision=1000000", "--mark-compacted"));
    // Either the end of the session or that of its entry is detected first.
    assertThat(Eventually.answer(lease.lost())).isIn(LossReason.SESSION_LOST, LossReason.REVOKED);
    assertThat(nextToken().isNewerThan(lease.token())).isTrue();
  }

  @Test
  void anEntryThatAnOlderStoreDoesNotKnowHasNotDeparted() throws Exception {
    try (StoreConnection backend =
        EtcdBackend.connect(files.server().url()).open(StoreTest.spec(TTL, StoreTest.TIMEOUT))) {
      StoreSession session = Eventually.answer(backend.openSession());
      Enqueued own = Eventually.answer(session.enqueue(StoreTest.queue(), StoreTest.entry()));
      files.replaceBy(directory.resolve("nothing"));
      Outcome end;
      do {
        end = StoreAnswers.outcome(WatchedEntry.of(session, own.self(), own.version()).deleted());
      } while (end == Outcome.NOT_DONE);
      assertThat(end).isEqualTo(Outcome.STORE_REGRESSED);
    }
  }
}
