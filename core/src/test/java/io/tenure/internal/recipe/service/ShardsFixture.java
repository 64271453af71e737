package io.tenure.internal.recipe.service;

import io.tenure.CoordinationClient;
import io.tenure.LeaderLatch;
import io.tenure.Lease;
import io.tenure.NoLeaderException;
import io.tenure.ShardedService;
import io.tenure.ShardedService.Shard;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The replicas of a sharded service, with the same name as that of the replicas of one leader.
abstract class ShardsFixture extends ServiceFixture {
  /// This store shows a member its entry before it answers, so the member looks again a bit later.
  private static final Duration JOINING = Duration.ofMillis(100);

  record Owner(
      CoordinationClient client, LeaderLatch latch, ShardedService<Shard> service, int shards) {
    /// Returns "here", or the address to which the shard's calls are forwarded.
    String ask(int shard, Duration timeout) throws InterruptedException {
      return service.route(key(shard, shards), timeout, (_, _) -> "here", address -> address);
    }

    /// Returns where the calls of each shard go now, with "-" for those that would wait.
    List<String> map() {
      return IntStream.range(0, shards).mapToObj(this::askNow).toList();
    }

    private String askNow(int shard) {
      try {
        return ask(shard, Duration.ZERO);
      } catch (NoLeaderException _) {
        return "-";
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }

    Lease lease(int shard) throws InterruptedException {
      return service.route(
          key(shard, shards),
          MINUTE,
          (lease, _) -> lease,
          address -> {
            throw new AssertionError("forwarded to " + address);
          });
    }
  }

  final void noteSecond(String what) {
    log.add(what + " at " + millis() / 1_000 + " s");
  }

  /// Returns a key of the given shard.
  static String key(int shard, int count) {
    return Stream.iterate(0, n -> n + 1)
        .map(n -> "key " + n)
        .filter(new Shard(shard, count)::owns)
        .findFirst()
        .orElseThrow();
  }

  final Owner startShards(String name, int shards) {
    return startShards(name, shards, Duration.ZERO);
  }

  /// Starts a replica whose openings take a while.
  final Owner startShards(String name, int shards, Duration opening) {
    return startShards(
        name,
        shards,
        (_, shard) -> {
          turns.sleep(opening);
          noteSecond("open " + name);
          return shard;
        });
  }

  final Owner startShards(String name, int shards, ShardedService.Opening<Shard> opening) {
    CoordinationClient client = client(name);
    LeaderLatch latch = client.leaderLatch("plane");
    ShardedService<Shard> service = ShardedService.start(latch, shards, name, MINUTE, opening);
    turns.pass(JOINING);
    return new Owner(client, latch, service, shards);
  }
}
