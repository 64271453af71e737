package io.tenure.testkit.sim;

import static io.tenure.testkit.sim.ServiceNetwork.PATIENCE;

import io.tenure.LeaderLatch;
import io.tenure.LeaderService;
import io.tenure.Lease;
import io.tenure.OutcomeUnknownException;
import io.tenure.fencing.InMemoryFencingGuard;
import io.tenure.testkit.sim.ServiceNetwork.Request;
import io.tenure.testkit.sim.ServiceNetwork.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/// A service that keeps a counter in memory and in a guarded database. Its replicas forward calls
/// to each other, resign now and then, and sometimes fail to open the counter.
final class ServiceProgram implements Consumer<Simulation> {
  private static final String NAME = "counter";
  private static final Duration TIME_LIMIT = Duration.ofSeconds(3);
  private static final Duration DRAIN = Duration.ofSeconds(3);
  private static final Duration DATABASE_TIMEOUT = Duration.ofSeconds(1);

  private final InMemoryFencingGuard guard = new InMemoryFencingGuard();
  private final ServiceNetwork network = new ServiceNetwork();
  private long stored;
  private boolean isCalm;
  private boolean wasServedWhenCalm;

  private static final class Counter implements AutoCloseable {
    long value;
    long sequence;
    boolean isWriting;
    boolean isClosed;

    @Override
    public void close() {
      isClosed = true;
    }
  }

  @Override
  public void accept(Simulation sim) {
    sim.replicas(3, this::start);
    sim.whenCalm(() -> {
      isCalm = true;
      Duration recovery = PATIENCE.plus(sim.world().clientSettings().ttl().multipliedBy(3));
      sim.world().eventLoop().runUntil(sim.now().plus(recovery).toNanos());
      sim.require("calls are served", wasServedWhenCalm, "none was after the faults");
    });
  }

  private void start(Replica replica) {
    String address = ServiceNetwork.addressOf(replica);
    LeaderLatch latch = replica.client().leaderLatch(NAME).drainWithin(DRAIN);
    LeaderService<Counter> service =
        LeaderService.start(latch, address, TIME_LIMIT, lease -> open(replica, lease));
    service.startSteps(
        TIME_LIMIT,
        (lease, counter) -> {
          replica.sleep(Duration.ofMillis(50));
          requireOpen(replica, lease, counter);
          replica.simulation().sometimes("steps of a service");
          return Duration.ofMinutes(1);
        });
    Server server =
        network.listen(
            replica,
            (request, forward) ->
                service.route(
                    PATIENCE,
                    (lease, counter) -> {
                      serve(replica, request, lease, counter);
                      service.wake();
                      return true;
                    },
                    forward));
    replica.start(() -> {
      while (!replica.isEnding() && !wasServedWhenCalm) {
        network.send(server, NAME);
        replica.sleep(Duration.ofMillis(replica.random().nextInt(3_000)));
        if (!isCalm && replica.random().nextInt(20) == 0) {
          latch.resignAsync();
        } else if (!isCalm && replica.random().nextInt(20) == 0) {
          latch.resign();
        }
      }
      return null;
    });
  }

  private Counter open(Replica replica, Lease lease) throws Exception {
    Simulation sim = replica.simulation();
    sim.world().leaseChecks().granted(replica, QueueNames.election(NAME), lease, 0);
    if (!isCalm && replica.random().nextInt(10) == 0) {
      sim.sometimes("openings that throw");
      throw new IOException("for this simulation");
    }
    CompletableFuture<Long> read =
        replica.call(() -> {
          guard.seal(NAME, lease.token());
          return stored;
        });
    Counter counter = new Counter();
    counter.value = replica.await(read, DATABASE_TIMEOUT);
    return counter;
  }

  private void serve(Replica replica, Request request, Lease lease, Counter counter)
      throws InterruptedException {
    request.runsIn(replica);
    if (!counter.isWriting) {
      increment(replica, lease, counter);
      wasServedWhenCalm |= isCalm;
    }
    requireOpen(replica, lease, counter);
  }

  private void increment(Replica replica, Lease lease, Counter counter)
      throws InterruptedException {
    counter.isWriting = true;
    long next = counter.value + 1;
    long sequence = ++counter.sequence;
    // The write of a caller that gives up at once is still on its way.
    boolean isImpatient = !isCalm && replica.random().nextInt(50) == 0;
    Runnable write = () -> store(replica.simulation(), next);
    try {
      replica.await(
          replica.call(() -> guard.admitOnce(NAME, lease.token(), sequence, write)),
          isImpatient ? Duration.ZERO : DATABASE_TIMEOUT);
    } catch (ExecutionException | TimeoutException e) {
      throw new OutcomeUnknownException("the database has not confirmed the write", e);
    }
    counter.value = next;
    counter.isWriting = false;
  }

  private void store(Simulation sim, long next) {
    sim.require("no increment is lost or doubled", next == stored + 1, next + " after " + stored);
    sim.sometimes("guarded writes");
    stored = next;
  }

  private static void requireOpen(Replica replica, Lease lease, Counter counter) {
    replica
        .simulation()
        .require(
            "the state stays open for its calls while the lease is held",
            !counter.isClosed || !lease.isHeld(),
            replica.name() + " has closed it");
  }
}
