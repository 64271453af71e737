package io.tenure.zookeeper;

import io.tenure.spi.Backend;
import io.tenure.spi.ClientSpec;
import io.tenure.spi.StoreConnection;
import io.tenure.spi.Traits;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * A backend for servers that are given by a URI.
 *
 * <p>If the URI does not state the servers' {@code tickTime}, this backend assumes ZooKeeper's
 * default. If a client requests a TTL that is too short for that default, the backend assumes a
 * tick of half the TTL, because servers with a longer tick would not grant that TTL.
 *
 * @param servers the connect string
 * @param tick the servers' tick, if it is known
 * @param withTick creates a backend for a given tick
 */
record UriBackend(
    String servers, Optional<Duration> tick, Function<Duration, ZooKeeperBackend> withTick)
    implements Backend {
  private static final Duration DEFAULT_TICK = Duration.ofSeconds(3);

  /** The tick in ZooKeeper's sample configuration. */
  private static final Duration SAMPLE_CONFIG_TICK = Duration.ofSeconds(2);

  private ZooKeeperBackend defaultBackend() {
    return withTick.apply(tick.orElse(DEFAULT_TICK));
  }

  @Override
  public boolean takesLargeBatches() {
    return true;
  }

  @Override
  public Traits traits() {
    Traits usual = defaultBackend().traits();
    return new Traits(
        usual.store(),
        SessionTerms.minTimeout(tick.orElse(SAMPLE_CONFIG_TICK)),
        usual.maxTtl(),
        usual.defaultTtl(),
        usual.expiryFactor(),
        usual.expirySlack(),
        usual.maxWritesAtOnce(),
        usual.tokenSource());
  }

  @Override
  public Optional<String> describeLocation() {
    return defaultBackend().describeLocation();
  }

  @Override
  public StoreConnection open(ClientSpec spec) {
    if (tick.isPresent() || spec.ttl().compareTo(SessionTerms.minTimeout(DEFAULT_TICK)) >= 0) {
      return new UriConnection(
          defaultBackend().open(spec), servers, defaultBackend().traits().maxTtl());
    }
    ZooKeeperBackend shorter = withTick.apply(spec.ttl().dividedBy(2));
    return new UriConnection(shorter.open(spec), servers, spec.ttl());
  }

  @Override
  public String toString() {
    return defaultBackend().toString();
  }
}
