package io.tenure.internal.recipe.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.CoordinationEvent.Acquired;
import io.tenure.CoordinationEvent.TaskFailed;
import io.tenure.Expected;
import io.tenure.FencingToken;
import io.tenure.LeaderLatch;
import io.tenure.LeaderService;
import io.tenure.Lease;
import io.tenure.ShardedService;
import io.tenure.Versioned;
import io.tenure.internal.queue.FormerRows;
import io.tenure.internal.queue.ServiceLeases;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A rolling update to another number of shards, from one leader, and back.
class RedivisionTest extends ShardsFixture {
  private static final String CELL = "tenure.shards/plane";

  /// The former rows that the openings have admitted.
  private final Map<String, FencingToken> sealed = new HashMap<>();

  private void seal(Lease lease) {
    FormerRows rows = ServiceLeases.formerRows(lease);
    rows.toAdmit().forEach(row -> sealed.put(row, rows.tokens().get(row)));
    noteSecond(rows.toAdmit().isEmpty() ? "open" : "seal");
  }

  private Owner startSealing(String name, int shards, Duration opening) {
    return startShards(
        name,
        shards,
        (lease, shard) -> {
          turns.sleep(opening);
          seal(lease);
          return shard;
        });
  }

  private Optional<String> cell() throws InterruptedException {
    turns.settle();
    return client("observer").cells().get(CELL).map(Versioned::text);
  }

  @Test
  void theOldReplicasServeUntilTheLastOneStops() throws Exception {
    Owner old = startShards("old", 2);
    List<Lease> former = List.of(old.lease(0), old.lease(1));
    Owner next = startSealing("next", 3, SECOND);
    assertThat(next.map()).containsOnly("old");
    old.service().close();

    assertThat(old.map()).containsOnly("next");
    assertThat(log).endsWith("seal at 1 s", "open at 2 s", "open at 2 s");
    assertThat(sealed).containsOnlyKeys("plane/2/0", "plane/2/1");
    assertThat(former).allMatch(it -> sealed.get(it.name()).isNewerThan(it.token()));
    assertThat(cell()).contains("3");
    for (int shard = 0; shard < 3; shard++) {
      assertThat(ServiceLeases.formerRows(next.lease(shard)).toAdmit()).isEmpty();
      assertThat(sealed).doesNotContainValue(next.lease(shard).token());
    }
  }

  @Test
  void shardsFollowOneLeaderAndOneLeaderFollowsShards() throws Exception {
    Replica first = start("first");
    FencingToken former = first.lease().token();
    Owner shards = startSealing("shards", 2, Duration.ZERO);
    assertThat(shards.map()).containsOnly("first");
    assertThat(cell()).isEmpty();
    first.service().close();
    assertThat(first.ask(Duration.ZERO)).isEqualTo("shards");
    turns.pass(SECOND);
    assertThat(sealed.get("plane")).isGreaterThan(former);

    Replica last =
        start(
            "last",
            lease -> {
              seal(lease);
              return new State("last", lease);
            });
    assertThat(last.ask(Duration.ZERO)).isEqualTo("shards");
    shards.service().close();
    assertThat(shards.map()).containsOnly("last");
    assertThat(sealed).containsOnlyKeys("plane", "plane/2/0", "plane/2/1");
    assertThat(last.lease().token()).isGreaterThan(sealed.get("plane"));
    assertThat(cell()).contains("0");
  }

  @Test
  void theOpeningsOfOtherReplicasWaitOutsideTheirTimeLimit() {
    Owner old = startShards("old", 1);
    Owner two = startSealing("two", 2, Duration.ofSeconds(50));
    startSealing("three", 2, Duration.ofSeconds(50));
    old.service().close();
    turns.pass(MINUTE.multipliedBy(3));

    assertThat(log).endsWith("seal at 50 s", "open at 100 s");
    assertThat(events(TaskFailed.class)).isEmpty();
    assertThat(two.map()).doesNotContain("-");
  }

  @Test
  void anotherOpeningSealsIfTheFirstHangs() throws Exception {
    startShards(
        "one",
        2,
        (lease, shard) -> {
          if (millis() < 1_000) {
            turns.hang(TTL);
          } else {
            seal(lease);
          }
          return shard;
        });
    turns.pass(MINUTE);

    assertThat(log).containsExactly("seal at 60 s");
    assertThat(cell()).contains("2");
    turns.pass(TTL);
  }

  @Test
  void aChangeWhoseOpeningsFailCanBeRolledBack() throws Exception {
    Owner old = startShards("old", 2);
    Owner broken =
        startShards(
            "broken",
            3,
            (lease, _) -> {
              seal(lease);
              throw new IOException("for this test");
            });
    old.service().close();
    assertThat(cell()).contains("2");
    Owner back = startShards("back", 2);
    broken.service().close();

    assertThat(back.lease(0).token()).isGreaterThan(sealed.get("plane/2/0"));
  }

  @Test
  void aStateDoesNotServeUntilTheCellIsWritten() throws Exception {
    store.isUnwritable = _ -> true;
    List<CompletableFuture<Void>> states = new ArrayList<>();
    var service =
        ShardedService.<AutoCloseable>start(
            client("one").leaderLatch("plane"),
            1,
            "one",
            MINUTE,
            (_, _) -> {
              CompletableFuture<Void> closed = new CompletableFuture<>();
              states.add(closed);
              return () -> closed.complete(null);
            });

    assertThatThrownBy(() -> service.route("", MINUTE, (_, _) -> "", url -> url))
        .hasMessageContaining("no replica has opened the state");
    assertThat(states).isNotEmpty().allMatch(CompletableFuture::isDone);
    store.isUnwritable = _ -> false;
    assertThat(service.<String, Exception>route("", DAY, (_, _) -> "here", url -> url))
        .isEqualTo("here");
  }

  @Test
  void aCellThatChangesDuringTheOpeningIsReadAgain() throws Exception {
    Owner one = startSealing("one", 2, SECOND);
    write("1");
    turns.pass(MINUTE);

    assertThat(sealed).containsOnlyKeys("plane", "plane/1/0");
    assertThat(one.map()).containsOnly("here");
  }

  @Test
  void aCellWithOtherContentIsNamed() throws Exception {
    write("many");
    startShards("one", 1);

    assertThat(events(TaskFailed.class).getFirst().cause()).hasMessageContainingAll(CELL, "'many'");
  }

  private void write(String text) throws InterruptedException {
    var _ =
        client("operator").cells().compareAndSwap(CELL, Expected.absent(), text.getBytes(UTF_8));
  }

  @Test
  void anOpeningWaitsForACellThatCannotBeReadYet() throws Exception {
    store.isUnreadable = _ -> millis() < 5_000;
    Replica one = start("one");

    assertThat(one.ask(MINUTE)).isEqualTo("here");
    assertThat(events(TaskFailed.class)).isEmpty();
  }

  @Test
  void oneLeaderNeedsNoRightToCellsButShardsDo() throws Exception {
    store.refusesReads = true;
    Replica one = start("one");
    assertThat(one.ask(SECOND)).isEqualTo("here");
    one.service().close();

    assertThat(startShards("two", 1).map()).containsOnly("-");
    assertThat(events(TaskFailed.class).getFirst().cause())
        .hasMessageContaining("permission denied");
  }

  @Test
  void anOpeningThatReturnsTooLateDoesNotWriteTheCell() throws Exception {
    startShards(
        "one",
        1,
        (_, shard) -> {
          turns.hang(MINUTE.plus(SECOND));
          return shard;
        });
    turns.pass(MINUTE.plusSeconds(2));

    assertThat(cell()).isEmpty();
    turns.pass(TTL);
  }

  @Test
  void theOpeningsOfOneReplicaDoNotQueueForTheLock() {
    startSealing("one", 4, SECOND);
    turns.pass(MINUTE);

    assertThat(events(Acquired.class)).filteredOn(it -> it.name().equals(CELL)).hasSize(1);
  }

  @Test
  void shardsWithALateViewDoNotForwardToTheFormerDivision() throws Exception {
    Replica old = start("old");
    Owner shards = startShards("shards", 1);
    store.isUnwatchable = queue -> queue.toString().endsWith("/plane");
    old.latch().close();
    turns.pass(SECOND);
    shards.lease(0).close();

    assertThatThrownBy(() -> shards.ask(0, Duration.ZERO))
        .hasMessageContainingAll("old (token", "no successor is known");
  }

  @Test
  void oneLeaderNeedsNoRoomForTheCellInItsName() throws Exception {
    LeaderLatch latch = client("one").leaderLatch("n".repeat(255));
    LeaderService<String> service = LeaderService.start(latch, "one", MINUTE, _ -> "here");

    assertThat(service.<String, Exception>route(SECOND, (_, it) -> it, url -> url))
        .isEqualTo("here");
  }

  @Test
  void noCallCirclesBetweenShardsAndOneLeadersReplicaAtADeadOwnersAddress() {
    Owner one = startShards("one", 2);
    startShards("two", 2);
    Replica restarted = start("two");

    assertThatThrownBy(() -> restarted.ask(SECOND)).hasMessageContaining("a dead owner of shards");
    assertThat(one.map()).containsExactly("here", "-");
  }

  @Test
  void shardsInviteOneLeadersCallsOnlyWhenTheyHaveSeenThemselvesFirst() throws Exception {
    Replica old = start("old");
    startShards("shards", 2);

    assertThat(metadataAt(1)).containsEntry("tenure.serving", "no");
    old.service().close();
    assertThat(metadataAt(0)).doesNotContainEntry("tenure.serving", "no");
  }
}
