package io.tenure.testkit.sim;

import static io.tenure.testkit.sim.ServiceNetwork.PATIENCE;

import io.tenure.LeaderLatch;
import io.tenure.LeaderService;
import io.tenure.Lease;
import io.tenure.OutcomeUnknownException;
import io.tenure.ShardedService;
import io.tenure.ShardedService.Shard;
import io.tenure.fencing.InMemoryFencingGuard;
import io.tenure.internal.fencing.Resources;
import io.tenure.testkit.sim.ServiceNetwork.Handler;
import io.tenure.testkit.sim.ServiceNetwork.Request;
import io.tenure.testkit.sim.ServiceNetwork.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/// A service that keeps counters in the memory of their shards and in a guarded database. Each new
/// process chooses its number of shards anew, or is one leader's replica.
final class ShardedServiceProgram implements Consumer<Simulation> {
  private static final List<String> KEYS = List.of("a", "b", "c", "d", "e");
  private static final List<Integer> DIVISIONS = List.of(0, 2, 3, 3);
  private static final Duration TIME_LIMIT = Duration.ofSeconds(3);
  private static final Duration DATABASE_TIMEOUT = Duration.ofSeconds(1);

  private final InMemoryFencingGuard guard = new InMemoryFencingGuard();
  private final ServiceNetwork network = new ServiceNetwork();
  private final Map<String, Long> stored = new HashMap<>();
  private final Set<String> servedWhenCalm = new HashSet<>();
  private boolean isCalm;

  private static final class Counters {
    final Map<String, Long> values = new HashMap<>();
    long sequence;
    boolean isWriting;
  }

  @Override
  public void accept(Simulation sim) {
    sim.replicas(3, this::start);
    sim.whenCalm(() -> {
      isCalm = true;
      Duration recovery =
          PATIENCE
              .multipliedBy(KEYS.size() + 1)
              .plus(sim.world().clientSettings().ttl().multipliedBy(3));
      sim.world().eventLoop().runUntil(sim.now().plus(recovery).toNanos());
      sim.require("all keys are served", isAllServed(), "only " + servedWhenCalm + " were");
    });
  }

  private boolean isAllServed() {
    return servedWhenCalm.size() == KEYS.size();
  }

  private void start(Replica replica) {
    Server server = network.listen(replica, startService(replica));
    replica.start(() -> {
      for (int call = 0; !replica.isEnding() && !isAllServed(); call++) {
        network.send(server, KEYS.get(call % KEYS.size()));
        replica.sleep(Duration.ofMillis(replica.random().nextInt(4_000)));
      }
      return null;
    });
  }

  private Handler startService(Replica replica) {
    LeaderLatch latch = replica.client().leaderLatch("counters").drainWithin(TIME_LIMIT);
    String address = ServiceNetwork.addressOf(replica);
    int shards = DIVISIONS.get(replica.random().nextInt(DIVISIONS.size()));
    if (shards == 0) {
      LeaderService<Counters> service =
          LeaderService.start(latch, address, TIME_LIMIT, it -> open(replica, it, new Shard(0, 1)));
      return (request, forward) -> service.route(PATIENCE, call(replica, request), forward);
    }
    ShardedService<Counters> service =
        ShardedService.start(
            latch, shards, address, TIME_LIMIT, (lease, shard) -> open(replica, lease, shard));
    return (request, forward) ->
        service.route(request.key, PATIENCE, call(replica, request), forward);
  }

  private Counters open(Replica replica, Lease lease, Shard shard) throws Exception {
    Simulation sim = replica.simulation();
    sim.world().leaseChecks().granted(replica, QueueNames.election(lease.name()), lease, 0);
    if (!isCalm && replica.random().nextInt(20) == 0) {
      sim.sometimes("openings that throw");
      throw new IOException("for this simulation");
    }
    List<String> rows = Resources.of(lease);
    if (rows.size() > 1 && !stored.isEmpty()) {
      sim.sometimes("changes of the division");
    }
    Counters counters = new Counters();
    counters.values.putAll(
        replica.await(replica.call(() -> sealAndRead(rows, lease, shard)), DATABASE_TIMEOUT));
    return counters;
  }

  private Map<String, Long> sealAndRead(List<String> rows, Lease lease, Shard shard) {
    rows.forEach(row -> guard.seal(row, Resources.token(row, lease)));
    Map<String, Long> values = new HashMap<>();
    KEYS.stream().filter(shard::owns).forEach(key -> values.put(key, stored.getOrDefault(key, 0L)));
    return values;
  }

  private LeaderService.Call<Counters, Boolean, Exception> call(Replica replica, Request request) {
    return (lease, counters) -> {
      request.runsIn(replica);
      if (!counters.isWriting) {
        increment(replica, lease, counters, request.key);
      }
      if (isCalm) {
        servedWhenCalm.add(request.key);
      }
      return true;
    };
  }

  private void increment(Replica replica, Lease lease, Counters counters, String key)
      throws InterruptedException {
    counters.isWriting = true;
    long next = counters.values.get(key) + 1;
    long sequence = ++counters.sequence;
    Runnable write = () -> store(replica.simulation(), key, next);
    try {
      replica.await(
          replica.call(() -> guard.admitOnce(lease.name(), lease.token(), sequence, write)),
          DATABASE_TIMEOUT);
    } catch (ExecutionException | TimeoutException e) {
      throw new OutcomeUnknownException("the database has not confirmed the write", e);
    }
    counters.values.put(key, next);
    counters.isWriting = false;
  }

  private void store(Simulation sim, String key, long next) {
    long last = stored.getOrDefault(key, 0L);
    sim.require("no increment is lost or doubled", next == last + 1, next + " after " + last);
    sim.sometimes("guarded writes");
    stored.put(key, next);
  }
}
