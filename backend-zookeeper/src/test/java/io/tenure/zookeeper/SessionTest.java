package io.tenure.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.Expected;
import io.tenure.internal.testkit.StoreAnswers;
import io.tenure.spi.Detail;
import io.tenure.spi.Entry;
import io.tenure.spi.StoreConnection;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import io.tenure.spi.StoreSession;
import io.tenure.testkit.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionTest extends StoreTest {
  @Override
  Duration ttl() {
    return TTL;
  }

  @Test
  void aSessionOfItsOwnIsValidForTheWholeTimeoutFromTheStart() throws Exception {
    StoreSession session = session();

    assertThat(session.ttl()).isEqualTo(TTL);
    assertThat(session.validityFromOpen()).isEqualTo(TTL);
    assertThat(server.hasSession(sessionId(session))).isTrue();
  }

  @Test
  void theTimeToLiveIsWhatTheServerGrants() throws Exception {
    // The server grants at most 20 ticks.
    StoreConnection backend =
        closeLater(
            ZooKeeperBackend.builder(server.connectString())
                .tickTime(TICK)
                .build()
                .open(spec(Duration.ofSeconds(3))));

    assertThat(Eventually.answer(backend.openSession()).ttl()).isEqualTo(Duration.ofSeconds(2));
  }

  @Test
  void heartbeatsProveTheSessionAndWriteNothing() throws Exception {
    StoreSession session = session();
    long zxid = server.zxid();

    Duration first = Eventually.answer(session.heartbeat());
    long start = System.nanoTime();
    Eventually.until("later", () -> System.nanoTime() - start > TTL.dividedBy(4).toNanos());
    Duration second = Eventually.answer(session.heartbeat());
    long middle = System.nanoTime();
    Eventually.until("later", () -> System.nanoTime() - middle > TTL.dividedBy(4).toNanos());
    Duration third = Eventually.answer(session.heartbeat());

    for (Duration validity : List.of(first, second, third)) {
      assertThat(validity).isBetween(TTL.dividedBy(4), TTL);
    }
    assertThat(server.zxid()).isEqualTo(zxid);
  }

  @Test
  void manyHeartbeatsAtOnceAreAnswered() throws Exception {
    StoreSession session = session();

    List<CompletionStage<Duration>> all = Stream.generate(session::heartbeat).limit(100).toList();

    for (CompletionStage<Duration> each : all) {
      assertThat(Eventually.answer(each)).isLessThanOrEqualTo(TTL);
    }
  }

  @Test
  void anExpiredSessionIsGoneForEveryRequest() throws Exception {
    StoreSession session = session();
    Entry entry = enqueue(session, "me").self();

    server.expire(sessionId(session));

    Eventually.until("noticed", () -> isOutcome(Outcome.SESSION_GONE, session.heartbeat()));
    assertThat(server.children(QUEUE_PATH)).isEmpty();
    for (CompletionStage<?> request :
        List.of(
            session.heartbeat(),
            session.enqueue(QUEUE, entry("late")),
            session.remove(entry),
            session.withdraw(QUEUE, entry.id()),
            session.update(entry, bytes("late")),
            session.write(Optional.of(entry), List.of(put("c", Expected.absent(), "late"))))) {
      assertThat(StoreAnswers.outcome(request)).isEqualTo(Outcome.SESSION_GONE);
    }
    Eventually.answer(session.close());
  }

  @Test
  void anotherSessionCanBeOpenedAfterOneExpired() throws Exception {
    StoreConnection backend = connect();
    StoreSession first = Eventually.answer(backend.openSession());
    server.expire(sessionId(first));
    Eventually.until("gone", () -> isOutcome(Outcome.SESSION_GONE, first.heartbeat()));
    Eventually.until("connected again", () -> isDone(backend.read(QUEUE, Detail.NAMES)));

    StoreSession second = Eventually.answer(backend.openSession());

    assertThat(second.id()).isNotEqualTo(first.id());
    assertThat(enqueue(second, "me").ahead()).isEmpty();
  }

  @Test
  void anAbandonedSessionsEntriesGoWithinTheStatedBound() throws Exception {
    FlakyLink link = closeLater(new FlakyLink(server.port()));
    StoreConnection backend = connect(link.connectString());
    StoreSession session = Eventually.answer(backend.openSession());
    enqueue(session, "me");
    long start = System.nanoTime();
    link.close();

    Eventually.until("expired", () -> server.children(QUEUE_PATH).isEmpty());

    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .isLessThan(
            ZooKeeperBackend.builder(server.connectString())
                .tickTime(TICK)
                .build()
                .traits()
                .worstExpiry(TTL));
  }

  @Test
  void theStoreKeepsAnEntryForAsLongAsTheLastHeartbeatProved() throws Exception {
    FlakyLink link = closeLater(new FlakyLink(server.port()));
    StoreSession session = Eventually.answer(connect(link.connectString()).openSession());
    enqueue(session, "me");
    long sentAt = System.nanoTime();
    Duration validity = Eventually.answer(session.heartbeat());
    link.close();

    Eventually.until("expired", () -> server.children(QUEUE_PATH).isEmpty());

    assertThat(Duration.ofNanos(System.nanoTime() - sentAt)).isGreaterThanOrEqualTo(validity);
  }

  @Test
  void closingDropsEntriesAndEphemeralCellsAndNothingElse() throws Exception {
    StoreConnection backend = connect();
    StoreSession session = Eventually.answer(backend.openSession());
    StoreSession other = session();
    enqueue(session, "one");
    enqueue(session, "two");
    Entry kept = enqueue(other, "other's").self();
    Eventually.answer(
        session.write(
            Optional.empty(),
            List.of(
                putEphemeral("cells/mine", Expected.absent(), "x"),
                put("cells/lasting", Expected.absent(), "x"))));
    Eventually.answer(
        other.write(
            Optional.empty(), List.of(putEphemeral("cells/other", Expected.absent(), "x"))));

    Eventually.answer(session.close());
    Eventually.answer(session.close());

    assertThat(server.children(QUEUE_PATH)).containsExactly(Paths.nodeOf(kept.locator()));
    assertThat(Eventually.answer(backend.get("cells/mine"))).isEmpty();
    assertThat(Eventually.answer(backend.get("cells/lasting"))).isPresent();
    assertThat(Eventually.answer(backend.get("cells/other"))).isPresent();
    assertThat(server.children("/tenure/cells")).hasSize(4);
    assertThat(StoreAnswers.outcome(session.heartbeat())).isEqualTo(Outcome.SESSION_GONE);
    assertThat(StoreAnswers.outcome(session.enqueue(QUEUE, entry("late"))))
        .isEqualTo(Outcome.SESSION_GONE);
  }

  @Test
  void closingDropsAnEntryWhoseAnswerWasLostAlsoWhenTheStoreIsAwayJustThen(@TempDir Path directory)
      throws Exception {
    startServerWithLongTimeout(directory);
    FlakyLink link = closeLater(new FlakyLink(server.port()));
    StoreSession session =
        Eventually.answer(connectWithLongTimeout(link.connectString()).openSession());
    enqueue(session, "known");
    link.holdAnswers();
    CompletionStage<?> lost = session.enqueue(QUEUE, entry("me"));
    Eventually.until("made", () -> server.children(QUEUE_PATH).size() == 2);

    CompletionStage<Void> closed = session.close();
    link.cut();

    assertThat(StoreAnswers.failure(lost)).isNotNull();
    Eventually.answer(closed);
    assertThat(server.children(QUEUE_PATH)).isEmpty();
  }

  @Test
  void nothingIsMadeByARequestThatTheEndOfTheSessionOvertook() throws Exception {
    FlakyLink link = closeLater(new FlakyLink(server.port()));
    StoreSession session = Eventually.answer(connect(link.connectString()).openSession());
    Eventually.answer(session.remove(enqueue(session, "makes the queue known").self()));
    server.collect(QUEUE_PATH);
    link.holdAnswers();

    // This finds no queue, and would create it and retry after the session has been cleared.
    CompletionStage<?> overtaken = session.enqueue(QUEUE, entry("me"));
    CompletionStage<?> closed = session.close();
    link.releaseAnswers();

    Eventually.answer(closed);
    assertThat(StoreAnswers.outcome(overtaken)).isEqualTo(Outcome.SESSION_GONE);
    assertThat(server.children(QUEUE_PATH)).isEmpty();
  }

  @Test
  void theUsersFrameworkStaysOpen() throws Exception {
    CuratorFramework shared = curator();
    StoreConnection backend = started(ZooKeeperBackend.builder(shared));
    StoreSession session = Eventually.answer(backend.openSession());
    enqueue(session, "me");

    backend.close();
    backend.close();

    assertThat(shared.checkExists().forPath(QUEUE_PATH)).isNotNull();
    assertThat(server.hasSession(sessionId(session))).isFalse();
    assertThat(StoreAnswers.outcome(backend.openSession())).isEqualTo(Outcome.REFUSED);
  }

  @Test
  void closingABackendOfItsOwnEndsItsZooKeeperSession() throws Exception {
    StoreConnection backend = connect();
    StoreSession session = Eventually.answer(backend.openSession());
    enqueue(session, "me");

    backend.close();

    assertThat(server.hasSession(sessionId(session))).isFalse();
    assertThat(server.children(QUEUE_PATH)).isEmpty();
    assertThat(StoreAnswers.outcome(session.heartbeat())).isEqualTo(Outcome.SESSION_GONE);
  }

  @Test
  void closingAnUnusedConnectionOpensNone() {
    StoreConnection started =
        ZooKeeperBackend.connect("127.0.0.1:1").open(spec(Duration.ofSeconds(15)));
    started.close();

    assertThat(server.sessions()).isZero();
  }

  @Test
  void aServerThatIsAwayMakesTheRequestFailAndNotTheStart() throws Exception {
    server.stop();
    StoreConnection backend =
        closeLater(
            ZooKeeperBackend.builder(server.connectString())
                .tickTime(TICK)
                .build()
                .open(spec(TTL, Duration.ofMillis(200))));

    StoreException failure = StoreAnswers.failure(backend.openSession());

    assertThat(failure.outcome()).isEqualTo(Outcome.NOT_DONE);
    assertThat(failure).hasMessageContaining("no ZooKeeper server of " + server.connectString());
    server.restart();
    Eventually.until("connected", () -> isDone(backend.openSession()));
  }

  @Test
  void entriesSurviveARestartOfTheServer(@TempDir Path directory) throws Exception {
    startServerWithLongTimeout(directory);
    StoreSession session =
        Eventually.answer(connectWithLongTimeout(server.connectString()).openSession());
    Entry self = enqueue(session, "me").self();

    server.restart();

    Eventually.until("alive", () -> isDone(session.heartbeat()));
    assertThat(Eventually.answer(session.remove(self))).isTrue();
  }
}
