package io.tenure.micrometer;

import static io.tenure.testkit.Eventually.eventually;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tenure.CoordinationClient;
import io.tenure.CoordinationEvent;
import io.tenure.LeaderLatch;
import io.tenure.Lease;
import io.tenure.LossReason;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.spi.StoreException.Outcome;
import io.tenure.testkit.FaultyBackend;
import io.tenure.testkit.StoreCall;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TenureMetricsTest {
  private static final Set<Class<?>> MEASURED =
      Set.of(
          CoordinationEvent.SessionOpened.class,
          CoordinationEvent.Renewed.class,
          CoordinationEvent.Standby.class,
          CoordinationEvent.Acquired.class,
          CoordinationEvent.Resigning.class,
          CoordinationEvent.Released.class,
          CoordinationEvent.Lost.class);

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final InMemoryBackend store = InMemoryBackend.create();
  private final FaultyBackend faults = FaultyBackend.around(store);
  private final CoordinationClient client =
      CoordinationClient.builder(faults).renewEvery(Duration.ofMillis(10)).build();
  private final CoordinationClient other = CoordinationClient.create(store);

  TenureMetricsTest() {
    TenureMetrics.bind(client, registry, "store", "memory");
  }

  @AfterEach
  void close() {
    client.close();
    other.close();
  }

  private double value(String name, String... tags) {
    // An event registers the meter on another thread, and eventually() retries only assertions.
    Meter meter = registry.find(name).tags(Tags.of(tags).and("store", "memory")).meter();
    assertThat(meter).as(name).isNotNull();
    return meter.measure().iterator().next().getValue();
  }

  private void eventuallyIs(double expected, String name, String... tags) {
    eventually(() -> assertThat(value(name, tags)).isEqualTo(expected));
  }

  @Test
  void aStandbyIsZeroAndALeaderIsOne() throws InterruptedException {
    LeaderLatch first = other.leaderLatch("reports").start();
    first.await();
    LeaderLatch latch = client.leaderLatch("reports").start();
    eventuallyIs(0, "tenure.leading", "election", "reports");
    eventuallyIs(1, "tenure.waiting");

    first.close();
    eventuallyIs(1, "tenure.leading", "election", "reports");
    eventuallyIs(1, "tenure.waited", "kind", "election");

    latch.close();
    eventually(() -> assertThat(registry.find("tenure.leading").gauges()).isEmpty());
    eventuallyIs(1, "tenure.held", "kind", "election");
  }

  @Test
  void renewalsAndLossesAreMeasured() throws InterruptedException {
    Lease lease = client.lock("a").acquire();
    eventuallyIs(1, "tenure.leases");
    eventually(() -> assertThat(value("tenure.renewal.remaining")).isPositive());
    assertThat(registry.get("tenure.renewal.remaining").timer().max(SECONDS)).isBetween(1.0, 15.0);

    faults.next(StoreCall.HEARTBEAT).fail(Outcome.NOT_DONE);
    eventuallyIs(1, "tenure.problems", "event", "RenewalFailed");

    store.store().expireSession(client.health().session().orElseThrow());
    eventuallyIs(1, "tenure.losses", "reason", LossReason.SESSION_LOST.name());
    eventuallyIs(1, "tenure.held", "kind", "lock");
    assertThat(lease.isHeld()).isFalse();
  }

  @Test
  void aClientThatIsCreatedAnewTakesThePlaceOfTheFormerOne() throws InterruptedException {
    client.leaderLatch("reports").start().await();
    eventuallyIs(1, "tenure.leading", "election", "reports");
    client.close();
    eventually(() -> assertThat(registry.find("tenure.leading").gauges()).isEmpty());
    assertThat(value("tenure.leases")).isZero();

    TenureMetrics.bind(other, registry, "store", "memory");
    other.leaderLatch("reports").start().await();

    eventuallyIs(1, "tenure.leading", "election", "reports");
    assertThat(value("tenure.leases")).isEqualTo(1);
  }

  @Test
  @Tag("slow")
  void twoThousandElectionsThatAreWonAtOnceAreTwoThousandLeaders() {
    TenureMetrics.bind(other, registry, "store", "many");
    for (int i = 0; i < 2_000; i++) {
      other.leaderLatch("shard " + i).start();
    }

    eventually(() ->
        assertThat(
                registry.find("tenure.leading").gauges().stream().mapToDouble(Gauge::value).sum())
            .isEqualTo(2_000));
  }

  @Test
  void everyEventIsCountedOrMeasured() {
    assertThat(Stream.concat(MEASURED.stream(), TenureMetrics.PROBLEMS.stream()))
        .containsExactlyInAnyOrder(
            Stream.of(CoordinationEvent.class.getPermittedSubclasses()).toArray(Class<?>[]::new));
  }
}
