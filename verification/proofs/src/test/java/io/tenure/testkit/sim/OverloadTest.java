package io.tenure.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.DistributedLock;
import io.tenure.Lease;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lock keeps granting at nearly its full rate, however many callers time out. */
@Tag("slow")
class OverloadTest {
  private static final int CLIENTS = 4;
  private static final Duration HOLD = Duration.ofMillis(20);
  private static final Duration LENGTH = Duration.ofSeconds(2);
  private static final Duration PATIENT = Duration.ofHours(1);

  /** The longest round trip of a simulated network without faults. */
  private static final Duration ROUND_TRIP = Duration.ofMillis(3);

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void manyCallersInEachClientGetNearlyAllGrantsInEqualShares(int permits) {
    Load patient = new Load(60, permits, PATIENT).run();
    Load timed = new Load(60, permits, HOLD.multipliedBy(3)).run();

    assertThat(timed.timeouts).isGreaterThan(timed.grants());
    assertThat(timed.grants()).isGreaterThan(patient.grants() * 9 / 10);
    assertThat(Collections.min(timed.grantsByClient.values()))
        .isGreaterThan(timed.grants() / CLIENTS * 9 / 10);
  }

  /** A client's only caller has no heir, so it depends on the rule in the guide to locks. */
  @Test
  void oneCallerInEachClientNeverTimesOutWithTheRecommendedTimeout() {
    Duration timeout = HOLD.plus(ROUND_TRIP.multipliedBy(10)).multipliedBy(CLIENTS);

    Load timed = new Load(1, 1, timeout).run();

    assertThat(timed.grants()).isPositive();
    assertThat(timed.timeouts).isZero();
  }

  /** Callers that ask again shortly after each call. */
  private static final class Load {
    private final int callers;
    private final int permits;
    private final Duration timeout;
    private final Map<String, Integer> grantsByClient = new HashMap<>();
    private int timeouts;

    Load(int callers, int permits, Duration timeout) {
      this.callers = callers;
      this.permits = permits;
      this.timeout = timeout;
    }

    Load run() {
      Simulation.on(StoreProfile.ETCD)
          .onlyFaults(-1)
          .lasting(LENGTH)
          .run(1, sim -> sim.replicas(CLIENTS, this::begin));
      return this;
    }

    int grants() {
      return grantsByClient.values().stream().mapToInt(Integer::intValue).sum();
    }

    private void begin(Replica replica) {
      grantsByClient.put(replica.name(), 0);
      for (int i = 0; i < callers; i++) {
        rest(replica);
      }
    }

    private void rest(Replica replica) {
      Duration pause = Duration.ofNanos(replica.random().nextLong(HOLD.toNanos()));
      replica.after(pause, () -> call(replica));
    }

    private static boolean isOver(Replica replica) {
      return replica.simulation().now().compareTo(LENGTH) > 0;
    }

    private void call(Replica replica) {
      if (isOver(replica)) {
        return;
      }
      DistributedLock lock = replica.client().lock("busy").sharedBy(permits);
      Futures.whenOver(
          lock.tryAcquireAsync(timeout),
          (lease, error) -> {
            assertThat(error).isNull();
            if (isOver(replica)) {
              lease.ifPresent(Lease::releaseAsync);
            } else if (lease.isEmpty()) {
              timeouts++;
              rest(replica);
            } else {
              grantsByClient.merge(replica.name(), 1, Integer::sum);
              replica.after(HOLD, () -> lease.get().releaseAsync().thenRun(() -> rest(replica)));
            }
          });
    }
  }
}
