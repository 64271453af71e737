package io.tenure.internal.support;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tenure.spi.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when the session of another client is dead, on stores that expire nothing themselves.
 *
 * <p>A session is dead if this client has seen no new renewal for a whole TTL, measured with its
 * own monotonic clock. The time counts from the <em>answer</em> that first showed the latest
 * renewal. The session's owner counts from before it <em>sent</em> that renewal, so the owner's
 * deadline always passes first.
 *
 * <p>A client that lives for less than a TTL can record in the store how long it has seen no
 * renewal (the {@link #silence}). The next client continues from that record, and no period is
 * counted twice.
 *
 * <p>This class does no I/O and cannot know whether a read is outdated. The backend must therefore
 * end a session, or record its silence, with a write that fails if the session has been renewed
 * since the read. {@code spec/LeaseExpiry.tla} models the rule. This class is thread-safe.
 *
 * @param <K> identifies a session
 */
public final class ExpiryRule<K> {
  private final Ticker ticker;

  @GuardedBy("this")
  private final Map<K, Observation> observations = new HashMap<>();

  /**
   * The state of a session as one read showed it.
   *
   * @param renewal identifies the latest renewal, and must differ from all earlier renewals
   * @param ttl the session's time to live
   * @param notedSilence how long earlier clients have seen this renewal unchanged, as recorded in
   *     the store
   */
  public record Sighting(Object renewal, Duration ttl, Duration notedSilence) {}

  /** The conclusion from all sightings of a session. */
  public enum Verdict {
    /** The latest renewal has been seen for less than a TTL. */
    UNDECIDED,
    /** The session was renewed since the previous sighting. */
    RENEWED,
    /** The owner's deadline has passed, unless the session was renewed after the read. */
    DEAD
  }

  /** A renewal that is known to have happened at {@code sinceNanos} or earlier. */
  private record Observation(Object renewal, Duration ttl, long sinceNanos) {}

  public ExpiryRule(Ticker ticker) {
    this.ticker = ticker;
  }

  /**
   * Records a sighting and returns the verdict. Call this after the answer to the read has arrived.
   */
  public synchronized Verdict observe(K session, Sighting sighting) {
    long nowNanos = ticker.read();
    long sinceNanos = nowNanos - sighting.notedSilence().toNanos();
    Observation previous = observations.get(session);
    boolean renewed = previous != null && !previous.renewal().equals(sighting.renewal());
    // The time without a renewal that earlier clients recorded in the store may overlap the time
    // that this client has observed. So the longer of the two times counts, not their sum.
    if (previous != null && !renewed && previous.sinceNanos() - sinceNanos < 0) {
      sinceNanos = previous.sinceNanos();
    }
    observations.put(session, new Observation(sighting.renewal(), sighting.ttl(), sinceNanos));
    if (nowNanos - sinceNanos >= sighting.ttl().toNanos()) {
      return Verdict.DEAD;
    }
    return renewed ? Verdict.RENEWED : Verdict.UNDECIDED;
  }

  /** Returns the minimum age of the last renewal that was seen, or zero for an unknown session. */
  public synchronized Duration silence(K session) {
    Observation seen = observations.get(session);
    return seen == null ? Duration.ZERO : Duration.ofNanos(ticker.read() - seen.sinceNanos());
  }

  /**
   * Returns how long it takes until another sighting can show that a session is dead, or empty for
   * an unknown session.
   */
  public synchronized Optional<Duration> remaining(K session) {
    return Optional.ofNullable(observations.get(session))
        .map(seen -> seen.ttl().minus(silence(session)));
  }

  /** Forgets a session. Forgetting is always safe, but it delays the verdict. */
  public synchronized void forget(K session) {
    observations.remove(session);
  }

  /** Forgets all sessions except the given ones. */
  public synchronized void retainAll(Set<K> sessions) {
    observations.keySet().retainAll(sessions);
  }
}
