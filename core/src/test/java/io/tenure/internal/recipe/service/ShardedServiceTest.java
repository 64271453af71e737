package io.tenure.internal.recipe.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.LeaderLatch;
import io.tenure.LeaderService;
import io.tenure.Lease;
import io.tenure.OutcomeUnknownException;
import io.tenure.ShardedService;
import io.tenure.ShardedService.Shard;
import io.tenure.internal.queue.ServiceLeases;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How the replicas of one division share the shards, and where their calls go.
class ShardedServiceTest extends ShardsFixture {
  /// This is a stored format. The first checksum is the check value of CRC-32, 0xCBF43926.
  @ParameterizedTest
  @CsvSource({"123456789, 256, 38", "123456789, 12, 2", "'', 7, 0", "Zürich, 255, 198"})
  void theShardOfAKeyIsItsUnsignedChecksumModuloTheCount(String key, int count, int number) {
    assertThat(Shard.of(key, count)).isEqualTo(new Shard(number, count));
    assertThat(new Shard(number, count).owns(key)).isTrue();
    assertThat(new Shard(number + 1, count).owns(key)).isFalse();
  }

  @Test
  void aCallGetsTheStateAndTheLeaseOfItsKeysShardWithoutARequest() throws Exception {
    Owner one = startShards("one", 4);
    int requests = store.queueRequests + store.requests;

    assertThat(one.service().<Shard, Exception>route(key(2, 4), SECOND, (_, it) -> it, _ -> null))
        .isEqualTo(new Shard(2, 4));
    assertThat(one.lease(2).name()).isEqualTo("plane/4/2");
    turns.pass(DAY);
    assertThat(store.queueRequests + store.requests).isEqualTo(requests);
    assertThat(one.service()).isNotInstanceOf(LeaderService.class);
  }

  @Test
  void replicasForwardToEachOtherAndWriteNothingForThat() throws Exception {
    Owner one = startShards("one", 4);
    Owner two = startShards("two", 4);
    int requests = store.queueRequests;

    assertThat(one.map()).containsExactly("here", "here", "two", "two");
    assertThat(two.map()).containsExactly("one", "one", "here", "here");
    turns.settle();
    assertThat(store.queueRequests).isEqualTo(requests);
    assertThat(metadataAt(1))
        .containsEntry(
            "tenure.served", "2-%s.3-%s".formatted(two.lease(2).token(), two.lease(3).token()));
  }

  @Test
  void aNewcomerGetsItsShardsOneAtATime() {
    Owner one = startShards("one", 6);
    startShards("two", 6, SECOND);

    assertThat(one.map()).containsExactly("here", "here", "here", "-", "here", "here");
    turns.pass(MINUTE);
    assertThat(log).endsWith("open two at 1 s", "open two at 2 s", "open two at 3 s");
  }

  @Test
  void theNextShardMovesAfterTheTimeLimitAtTheLatest() {
    Owner one = startShards("one", 4);
    List<Runnable> views = new ArrayList<>();
    startShards("two", 4, SECOND);
    store.answersOfWatches = views::add;
    turns.pass(MINUTE.minus(SECOND));
    assertThat(one.map()).containsExactly("here", "here", "-", "here");

    turns.pass(SECOND);
    assertThat(one.map()).containsExactly("here", "here", "-", "-");
    store.answersOfWatches = Runnable::run;
  }

  @Test
  void aStoppingReplicaGivesUpAllShardsAtOnceAndWaitsUntilTheyAreServed() {
    Owner one = startShards("one", 6);
    startShards("two", 6, SECOND);
    turns.pass(MINUTE);
    one.service().close();

    assertThat(log).endsWith("open two at 61 s", "open two at 61 s", "open two at 61 s");
    assertThat(one.map()).containsOnly("two");
  }

  @Test
  void aCallThatClosesDoesNotWaitForItself() throws Exception {
    Owner one = startShards("one", 2);
    Owner two = startShards("two", 2);
    one.service()
        .route(
            key(0, 2),
            SECOND,
            (_, _) -> {
              one.service().close();
              return true;
            },
            _ -> false);
    assertThat(millis()).isLessThan(1_000);
    turns.pass(SECOND);

    assertThat(two.map()).containsOnly("here");
  }

  @Test
  void aCallOfAnotherServiceThatClosesWaitsForTheHandover() throws Exception {
    Owner one = startShards("one", 2);
    startShards("two", 2, SECOND);
    turns.pass(MINUTE);
    LeaderService<String> other =
        LeaderService.start(one.client().leaderLatch("other"), "one", MINUTE, _ -> "");

    List<String> afterClosing =
        other.route(
            MINUTE,
            (_, _) -> {
              one.service().close();
              return one.map();
            },
            _ -> List.of());

    assertThat(afterClosing).containsExactly("two", "two");
  }

  @Test
  void aResignationOfTheLatchOpensTheShardsAnewAndItsClosingStopsThem() throws Exception {
    Owner one = startShards("one", 2);
    Lease before = one.lease(1);
    one.service()
        .route(
            key(0, 2),
            SECOND,
            (_, _) -> {
              one.latch().resign();
              return true;
            },
            _ -> false);
    assertThat(millis()).isLessThan(1_000);
    assertThat(one.lease(1).token()).isGreaterThan(before.token());

    Owner two = startShards("two", 2);
    one.latch().close();
    turns.pass(SECOND);
    assertThat(two.map()).containsOnly("here");
  }

  @Test
  void aShardThatCannotOpenRunsElsewhereAndIsTriedAgainAfterAMinute() throws Exception {
    Owner one = startShards("one", 4);
    Owner two =
        startShards(
            "two",
            4,
            (_, shard) -> {
              if (shard.number() == 3 && millis() < 30_000) {
                throw new IOException("for this test");
              }
              return shard;
            });
    Lease healthy = two.lease(2);
    turns.pass(Duration.ofSeconds(50));
    assertThat(one.map()).containsExactly("here", "here", "two", "here");
    assertThat(problems(two.client()))
        .anyMatch(it -> it.contains("'plane/4/3' has failed to open"));

    turns.pass(MINUTE);
    assertThat(one.map()).containsExactly("here", "here", "two", "two");
    assertThat(healthy.isHeld()).isTrue();
    assertThat(problems(two.client())).isEmpty();
  }

  @Test
  void aShardWhoseOpeningHangsRunsElsewhere() {
    Owner one = startShards("one", 2);
    startShards(
        "two",
        2,
        (_, shard) -> {
          turns.hang(TTL);
          return shard;
        });
    turns.pass(MINUTE.multipliedBy(2));

    assertThat(one.map()).containsOnly("here");
    turns.pass(TTL);
  }

  @Test
  void aLostCommitEndsOnlyItsOwnShardsTerm() throws Exception {
    Owner one = startShards("one", 2);
    List<Lease> before = List.of(one.lease(0), one.lease(1));
    ServiceLeases.commitLost(before.getLast(), new OutcomeUnknownException("no answer"));

    assertThat(one.lease(0)).isSameAs(before.getFirst());
    assertThat(one.lease(1).token()).isGreaterThan(before.getLast().token());
  }

  @Test
  void aRefusalOfOneShardSaysNothingAboutAnother() {
    Owner one = startShards("one", 4);
    startShards("two", 4);
    ConnectException refusal = new ConnectException();
    LeaderService.Forward<String, ConnectException> refused =
        _ -> {
          throw refusal;
        };

    for (int shard : List.of(2, 3)) {
      assertThatThrownBy(() -> one.service().route(key(shard, 4), SECOND, (_, _) -> "", refused))
          .isSameAs(refusal);
    }
  }

  @Test
  void aFormerOwnerWithALateViewWaitsForALaterTerm() throws Exception {
    startShards("one", 2);
    Owner two = startShards("two", 2, SECOND);
    turns.pass(SECOND);
    store.answersOfWatches = _ -> {};
    two.lease(1).close();

    assertThatThrownBy(() -> two.ask(1, Duration.ZERO))
        .hasMessageContainingAll("in shard 1 of 2", "no successor is known");
  }

  @Test
  void aWaitingCallGoesOnWhenItsShardIsServed() {
    Owner one = startShards("one", 2);
    startShards("two", 2, SECOND);
    CompletableFuture<String> call = inThread(() -> one.ask(1, MINUTE));
    assertThat(call).isNotDone();
    turns.pass(SECOND);

    assertThat(call).isCompletedWithValue("two");
  }

  /// Adds an entry that lists shards.
  private void list(String address, int count, String served) {
    LeaderLatch latch = client(address).leaderLatch("plane");
    latch.updateMetadata(
        Map.of("tenure.shards", "" + count, "address", address, "tenure.served", served));
    latch.start();
  }

  @Test
  void theLatestTermInTheFirstDivisionGetsTheCalls() {
    list("earlier", 1, "0-10");
    list("later", 1, "0-30");
    list("between", 1, "0-20");
    list("another division", 2, "0-40");

    assertThat(startShards("one", 3).map()).containsOnly("later");
  }

  @Test
  void malformedClaimsCountAsNone() {
    list("other", 1, "0-" + "9".repeat(19));

    assertThat(startShards("one", 3).map()).containsOnly("-");
  }

  @Test
  void anOpeningThatIsGivenUpIsNoFailure() {
    Owner one = startShards("one", 1, Duration.ofSeconds(30));
    one.service().close();

    assertThat(problems(one.client())).isEmpty();
  }

  @Test
  void theGreatestNumberOfShardsFitsIntoAnEntry() {
    Owner one = startShards("one", 256);

    assertThat(start("two").service()).isNotInstanceOf(ShardedService.class);
    assertThat(one.map()).containsOnly("here");
    assertThat(startShards("three", 5).map()).containsOnly("one");
  }

  @Test
  void badArgumentsAreRefusedBeforeAnythingStarts() {
    LeaderLatch latch = client("one").leaderLatch("plane");
    LeaderLatch longName = client("one").leaderLatch("n".repeat(242));
    ShardedService.Opening<Shard> opening = (_, shard) -> shard;

    for (int shards : List.of(0, 257)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> ShardedService.start(latch, shards, "one", MINUTE, opening))
          .withMessage("a service must have 1 to 256 shards, not " + shards);
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ShardedService.start(latch, 256, "a".repeat(12_000), MINUTE, opening));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ShardedService.start(longName, 2, "one", MINUTE, opening))
        .withMessageEndingWith("at most 241 bytes of UTF-8, but has 242");
    assertThatIllegalArgumentException().isThrownBy(() -> Shard.of("key", 0));
    assertThat(store.entries()).isEmpty();
    assertThatIllegalStateException()
        .isThrownBy(() -> ShardedService.start(latch.start(), 2, "one", MINUTE, opening));
  }
}
