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
 * <p>A session is dead if the same renewal has been its latest for a whole TTL, measured with this
 * client's monotonic clock. The time counts from the <em>answer</em> that first showed the renewal.
 * The session's owner counts from before it <em>sent</em> that renewal, so the owner's deadline
 * always passes first.
 *
 * <p>A client that lives for less than a TTL can note its {@link #silence} in the store. The next
 * client continues from that note, and no period is counted twice.
 *
 * <p>This class does no I/O and does not know whether a sighting is outdated. The backend must
 * therefore end a session, or note its silence, with a write that fails if the session has been
 * renewed since. {@code spec/LeaseExpiry.tla} models the rule. Thread-safe.
 *
 * @param <K> identifies a session
 */
public final class ExpiryRule<K> {
  private final Ticker ticker;

  @GuardedBy("this")
  private final Map<K, Observation> observations = new HashMap<>();

  /**
   * What a read has shown of a session.
   *
   * @param renewal identifies the latest renewal, and must differ from all earlier renewals
   * @param ttl the session's time to live
   * @param notedSilence the silence that earlier clients have noted for this renewal
   */
  public record Sighting(Object renewal, Duration ttl, Duration notedSilence) {}

  /** What follows from all sightings of a session. */
  public enum Verdict {
    /** The latest renewal has been seen for less than a TTL. */
    UNDECIDED,
    /** The session was renewed since the previous sighting. */
    RENEWED,
    /** The owner's deadline has passed, unless the session was renewed after the read. */
    DEAD
  }

  /** The renewal happened at {@code sinceNanos} or earlier. */
  private record Observation(Object renewal, Duration ttl, long sinceNanos) {}

  public ExpiryRule(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Takes a sighting. Call this after the answer to the read has arrived. */
  public synchronized Verdict observe(K session, Sighting sighting) {
    long nowNanos = ticker.read();
    long sinceNanos = nowNanos - sighting.notedSilence().toNanos();
    Observation previous = observations.get(session);
    boolean renewed = previous != null && !previous.renewal().equals(sighting.renewal());
    // A note may cover the same period as this client's own observation, so the two are not added.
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
   * Returns the time after which another sighting can show a session to be dead, if it is known.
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
