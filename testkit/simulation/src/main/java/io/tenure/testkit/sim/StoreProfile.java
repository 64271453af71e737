package io.tenure.testkit.sim;

import io.tenure.inmemory.InMemoryBackend;
import io.tenure.spi.Traits;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The behaviour of a real store that the simulation models: how it rounds a TTL, when a session
 * expires, what a heartbeat proves, how late a request may be applied, what its revisions look
 * like, and what a new leader does to the sessions.
 */
public enum StoreProfile {
  /** The memory of one process: exact TTLs, requests in order, no leader. */
  MEMORY(true, InMemoryBackend.create().traits()),

  /** TTLs in whole seconds, at least two; a heartbeat after a new term proves nothing. */
  ETCD(false, traits("etcd", 2_000, 86_400_000, 1.0, 2_000, 100, "create revision")),

  /**
   * TTLs of at least two ticks of 2 s, requests in order; the leader learns late that a client is
   * alive, and transaction ids have gaps after each election.
   */
  ZOOKEEPER(true, traits("ZooKeeper", 4_000, 3_600_000, 1.0, 3_000, 64, "czxid")),

  /** TTLs of at least 10 s; sessions expire after up to twice that. */
  CONSUL(false, traits("Consul", 10_000, 86_400_000, 2.0, 1_000, 31, "CreateIndex")),

  /** Exact TTLs; other clients end a session, after up to twice its TTL. */
  POSTGRESQL(
      false, traits("PostgreSQL", 1_000, 86_400_000, 2.0, 3_000, 128, "sequence tenure_revision")),

  /** TTLs of at least 2 s; other clients end a session, up to a quarter of its TTL late. */
  KUBERNETES(
      false,
      traits("Kubernetes", 2_000, 3_600_000, 1.25, 2_000, 64, "number in the Lease's annotation"));

  /**
   * Those that seeds use in rotation. It never grows: a seed that a user has noted keeps its store.
   */
  static final List<StoreProfile> DEFAULTS = List.of(MEMORY, ETCD, ZOOKEEPER, CONSUL);

  private static final Duration ZOOKEEPER_TICK = Duration.ofSeconds(2);

  private final boolean inOrder;
  private final Traits traits;

  StoreProfile(boolean inOrder, Traits traits) {
    this.inOrder = inOrder;
    this.traits = traits;
  }

  private static Traits traits(
      String store,
      long minTtlMillis,
      long maxTtlMillis,
      double expiryFactor,
      long slackMillis,
      int maxWritesAtOnce,
      String tokenSource) {
    return new Traits(
        store,
        Duration.ofMillis(minTtlMillis),
        Duration.ofMillis(maxTtlMillis),
        Duration.ofSeconds(15),
        expiryFactor,
        Duration.ofMillis(slackMillis),
        maxWritesAtOnce,
        tokenSource);
  }

  /**
   * Returns the traits of the simulated backend.
   *
   * @return those of the real backend; a test of each compares them
   */
  public Traits traits() {
    return traits;
  }

  /** Requests of one client arrive in the order in which they were sent. */
  boolean inOrder() {
    return inOrder;
  }

  /** Whether other clients end dead sessions; see {@link SimulatedExpiry}. */
  boolean isExpiredByClients() {
    return this == POSTGRESQL || this == KUBERNETES;
  }

  boolean hasLeader() {
    return this != MEMORY;
  }

  /** The TTL that the store grants for a requested one. */
  long grantNanos(long askedNanos) {
    return switch (this) {
      case MEMORY, CONSUL, POSTGRESQL, KUBERNETES -> askedNanos;
      case ETCD -> roundUp(askedNanos, 1_000_000_000L);
      case ZOOKEEPER -> roundUp(askedNanos, 1_000_000L);
    };
  }

  private static long roundUp(long nanos, long unit) {
    return (nanos + unit - 1) / unit * unit;
  }

  /** The validity of a session after a heartbeat or its opening, from the time of sending. */
  long validityNanos(long ttlNanos) {
    return this == ZOOKEEPER ? ttlNanos - ZOOKEEPER_TICK.toNanos() / 2 : ttlNanos;
  }

  /** How much earlier than a heartbeat's arrival the store may renew the session. */
  long lagNanos(SplittableRandom random) {
    return this == ZOOKEEPER ? random.nextLong(ZOOKEEPER_TICK.toNanos() / 2 + 1) : 0;
  }

  /**
   * How long after its TTL an abandoned session expires: half of the time immediately. Where
   * clients end sessions, this is the latest moment, which stands for a waiter that is never
   * paused.
   */
  long lateExpiryNanos(long ttlNanos, SplittableRandom random) {
    if (isExpiredByClients()) {
      return (long) ((traits.expiryFactor() - 1) * (double) ttlNanos)
          + traits.expirySlack().toNanos() / 2;
    }
    boolean early = random.nextBoolean();
    long late = (long) (random.nextDouble() * ((traits.expiryFactor() - 1) * (double) ttlNanos));
    long slack = random.nextLong(traits.expirySlack().toNanos() / 2 + 1);
    return early ? 0 : late + slack;
  }

  /** How long a session lives after a new leader was elected. */
  long afterElectionNanos(long ttlNanos) {
    return (long) ((double) ttlNanos * traits.expiryFactor());
  }

  /** A random TTL that a user of this store might choose. */
  Duration drawTtl(SplittableRandom random) {
    long shortest = Math.max(traits.minTtl().toMillis(), 1_000);
    return Duration.ofMillis(shortest + random.nextLong(10_000));
  }
}
