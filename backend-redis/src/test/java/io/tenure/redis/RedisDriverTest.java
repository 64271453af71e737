package io.tenure.redis;

import static io.tenure.internal.testkit.RedisCommands.run;
import static io.tenure.redis.Drivers.assertFails;
import static io.tenure.redis.Drivers.calls;
import static io.tenure.redis.Drivers.follow;
import static io.tenure.redis.Drivers.open;
import static io.tenure.redis.Drivers.stored;
import static io.tenure.redis.Drivers.swap;
import static io.tenure.redis.Drivers.volatileServer;
import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cas.CasDriver.Checked;
import io.tenure.cas.CasDriver.Stored;
import io.tenure.cas.CasDriver.Swap;
import io.tenure.spi.StoreException.Outcome;
import io.tenure.testkit.TcpProxy;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.StoreServer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NeedsStore("redis")
@Tag("full")
class RedisDriverTest {
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(3);
  private static final Map<String, Long> A = Map.of("a", 0L);

  private StoreServer server;
  private RedisDriver driver;

  @BeforeEach
  void start() {
    server = volatileServer().start();
    driver = open(server.url());
    driver.create(Map.of("a", stored(1, "first"), "b", stored(2, "")));
  }

  @AfterEach
  void stop() {
    driver.close();
    server.close();
  }

  @Test
  void aRecordIsAStringWithItsTagInTheFirstLine() {
    assertThat(run(server, "GET", "{tenure}:a")).isEqualTo("0000000000000001\nfirst");
    assertThat(run(server, "TTL", "{tenure}:a")).isEqualTo("-1");
  }

  @Test
  void aReadOmitsAbsentRecordsAndKnownValues() {
    driver.create(Map.of("a", stored(7, "ignored"), "c", stored(3, "third")));

    Map<String, Stored> records = driver.read(Map.of("a", 1L, "b", 0L, "c", 9L, "d", 4L, "e", 0L));

    assertThat(records).containsOnlyKeys("a", "b", "c");
    assertThat(records.get("a").tag()).isEqualTo(1);
    assertThat(records.get("a").value()).isEmpty();
    assertThat(records.get("b").tag()).isEqualTo(2);
    assertThat(records.get("c").value()).asString().isEqualTo("third");
  }

  @Test
  void aCheckedSwapThatLosesReturnsThePresentRecord() {
    Checked lost = driver.swapChecked(List.of(swap("a", 9, 3)), Map.of("b", 2L)).orElseThrow();

    assertThat(lost.swapped()).isFalse();
    assertThat(lost.present().get("a").value()).asString().isEqualTo("first");
  }

  @Test
  void aSwapReplacesAllRecordsOrNone() {
    assertThat(driver.swap(List.of(swap("a", 1, 3), swap("b", 9, 4)))).isFalse();
    assertThat(driver.swap(List.of(swap("a", 1, 3), swap("c", 2, 4)))).isFalse();
    assertThat(driver.swap(List.of(swap("a", 1, 3), swap("b", 2, 4)))).isTrue();

    assertThat(driver.delete("b", 2)).isFalse();
    assertThat(driver.delete("b", 4)).isTrue();
    assertThat(driver.read(Map.of("a", 0L, "b", 0L, "c", 0L))).containsOnlyKeys("a");
  }

  @Test
  void anUnchangedRecordIsComparedButNotWritten() {
    assertThat(driver.allowsUnchangedRecords()).isTrue();

    assertThat(driver.swap(List.of(swap("a", 9, 9), swap("b", 2, 3)))).isFalse();
    assertThat(driver.swap(List.of(swap("a", 1, 1), swap("b", 2, 4)))).isTrue();

    assertThat(run(server, "GET", "{tenure}:a")).isEqualTo("0000000000000001\nfirst");
    assertThat(driver.read(Map.of("b", 0L)).get("b").tag()).isEqualTo(4);
  }

  @Test
  void eachCallIsOneCommandOnceTheServerKnowsItsScript() {
    driver.read(A);
    driver.swap(List.of(swap("a", 1, 3)));
    driver.delete("b", 9);
    run(server, "CONFIG", "RESETSTAT");

    driver.create(Map.of("c", stored(5, "")));
    driver.read(Map.of("a", 3L, "b", 0L));
    driver.swap(List.of(swap("a", 3, 4, "channel"), swap("b", 2, 6)));
    driver.delete("c", 5);

    assertThat(calls(server, "evalsha")).isEqualTo(4);
    assertThat(calls(server, "eval")).isZero();
    run(server, "SCRIPT", "FLUSH");
    assertThat(driver.swap(List.of(swap("a", 4, 7)))).isTrue();
  }

  @Test
  void aWriteWithoutAnAnswerIsNotRepeated() throws IOException {
    driver.swap(List.of(swap("b", 2, 3)));
    try (TcpProxy proxy = TcpProxy.to(server.host(), server.port());
        RedisDriver remote = open(RedisBackend.connect(proxy.address()), SHORT_TIMEOUT)) {
      long before = calls(server, "evalsha");
      proxy.cut();
      assertFails(Outcome.UNKNOWN, () -> remote.swap(List.of(swap("a", 1, 4))));
      proxy.heal();

      eventually(() -> assertThat(run(server, "GET", "{tenure}:a")).endsWith("value 4"));
      assertThat(calls(server, "evalsha")).isEqualTo(before + 1);
      assertThat(remote.read(A).get("a").tag()).isEqualTo(4);
    }
  }

  @Test
  void aLargeWriteGivesUpIfTheServerStopsReading() {
    try (RedisDriver impatient = open(RedisBackend.connect(server.url()), SHORT_TIMEOUT)) {
      Swap large = new Swap("a", 1, new Stored(2, new byte[48 << 20]), Set.of());
      server.pause();

      assertFails(Outcome.UNKNOWN, () -> impatient.swap(List.of(large)));
    }
  }

  @Test
  void afterARestartNothingIsReadOrWrittenAnyMore() {
    String before = driver.server().id();
    server.restart();

    assertFails(Outcome.UNKNOWN, () -> driver.read(A));
    assertFails(Outcome.STORE_REGRESSED, () -> driver.create(Map.of("a", stored(1, ""))))
        .hasMessageContaining(before);
    assertFails(Outcome.STORE_REGRESSED, driver::server);
    assertThat(run(server, "DBSIZE")).isEqualTo("0");
  }

  @Test
  void aConnectionThatOutlivesTwoFailoversNoticesThem() {
    try (StoreServer other = volatileServer().start()) {
      follow(other, server);
      run(other, "REPLICAOF", "NO", "ONE");
      assertThat(driver.swap(List.of(swap("a", 1, 3)))).as("a write that will be lost").isTrue();
      follow(server, other);
      run(server, "REPLICAOF", "NO", "ONE");

      assertFails(Outcome.STORE_REGRESSED, () -> driver.swap(List.of(swap("a", 1, 4))));
      assertThat(run(server, "GET", "{tenure}:a")).endsWith("first");
    }
  }

  @Test
  void aNewReplicaChangesNothingAndIsNotReadFrom() {
    try (StoreServer replica = volatileServer().start()) {
      follow(replica, server);

      assertThat(driver.read(A)).containsKey("a");
      assertFails(Outcome.NOT_DONE, () -> open(replica.url()))
          .hasMessageContaining("needs the address of the primary");
    }
  }

  @Test
  void aPrimaryWithoutEnoughReplicasIsNotReadFrom() {
    run(server, "CONFIG", "SET", "min-replicas-to-write", "1");

    assertFails(Outcome.NOT_DONE, () -> driver.read(A)).hasMessageContaining("NOREPLICAS");
    run(server, "CONFIG", "SET", "min-replicas-to-write", "0");
    assertThat(driver.read(A)).containsKey("a");
  }

  @Test
  void aFullServerStillReadsAndDeletes() {
    run(server, "CONFIG", "SET", "maxmemory", "1");

    assertFails(Outcome.NOT_DONE, () -> driver.swap(List.of(swap("a", 1, 3))))
        .hasMessageContaining("OOM");
    assertThat(driver.read(A)).containsKey("a");
    assertThat(driver.delete("a", 1)).isTrue();
  }

  @Test
  void aSubscriberHearsOfSuccessfulSwapsEvenAfterItsConnectionWasClosed() {
    List<String> heard = new CopyOnWriteArrayList<>();
    assertThat(driver.subscribe("me", heard::add)).isTrue();

    driver.swap(List.of(swap("b", 9, 3, "me")));
    driver.swap(List.of(swap("a", 1, 3, "me", "you"), swap("b", 2, 4, "you")));
    eventually(() -> assertThat(heard).containsExactly("a"));

    assertThat(run(server, "CLIENT", "KILL", "TYPE", "pubsub")).isEqualTo("1");
    eventually(() -> assertThat(run(server, "CLIENT", "LIST", "TYPE", "pubsub")).isNotEmpty());
    driver.swap(List.of(swap("b", 4, 5, "me")));
    eventually(() -> assertThat(heard).containsExactly("a", "b"));

    driver.close();
    eventually(() -> assertThat(run(server, "INFO", "clients")).contains("connected_clients:1\r"));
  }

  @Test
  void theServerReportsItsTime() {
    Instant before = Instant.now().minusMillis(1);

    assertThat(driver.server().time()).isBetween(before, Instant.now());
  }

  @Test
  void databasesAndRootsAreSeparate() {
    try (RedisDriver otherDatabase = open(server.url() + "/1");
        RedisDriver otherRoot = open(server.url() + "?root=other")) {
      assertThat(otherDatabase.read(A)).isEmpty();
      assertThat(otherRoot.read(A)).isEmpty();
    }
    assertFails(Outcome.REFUSED, () -> open(server.url() + "/99"))
        .hasMessageContaining("cannot select the database 99");
  }

  @Test
  void aForeignValueIsRefusedByName() {
    run(server, "SET", "{tenure}:a", "a value of another program");

    assertFails(Outcome.REFUSED, () -> driver.read(A)).hasMessageContaining("{tenure}:a");
  }

  @Test
  void aListOfIndependentServersIsRefused() {
    assertFails(Outcome.REFUSED, () -> open(server.url() + "," + server.address()))
        .hasMessageContaining("would not exclude each other");
  }

  @Test
  void anEvictionPolicyIsRefusedIfItCanDropKeysWithoutAnExpiry() {
    run(server, "CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
    assertFails(Outcome.REFUSED, driver::server).hasMessageContaining("allkeys-lru");
    assertThat(driver.problems()).singleElement().asString().contains("allkeys-lru");

    run(server, "CONFIG", "SET", "maxmemory-policy", "volatile-lru");
    assertThat(driver.server().id()).isNotEmpty();
    assertThat(driver.problems()).isEmpty();
  }

  @Test
  void replicationThatOutlastsTheQuarantineIsAProblem() {
    assertThat(problemsNow()).isEmpty();
    try (StoreServer replica = volatileServer().start()) {
      follow(replica, server);
      assertThat(problemsNow()).singleElement().asString().contains("set min-replicas-to-write");

      run(server, "CONFIG", "SET", "min-replicas-max-lag", "11");
      run(server, "CONFIG", "SET", "min-replicas-to-write", "1");
      eventually(() -> assertThat(run(server, "INFO")).contains("min_slaves_good_slaves:1"));
      assertThat(problemsNow())
          .singleElement()
          .asString()
          .contains("oldPrimaryTimeout to at least 13 s");

      run(server, "CONFIG", "SET", "min-replicas-max-lag", "10");
      assertThat(problemsNow()).isEmpty();
    }
  }

  private List<String> problemsNow() {
    driver.server();
    return driver.problems();
  }
}
