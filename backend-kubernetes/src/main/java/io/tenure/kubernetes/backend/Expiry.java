package io.tenure.kubernetes.backend;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tenure.Subscription;
import io.tenure.spi.ClientLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Ends the sessions of clients that have died, since the API server expires nothing.
 *
 * <p>A session has died if its Lease keeps one version for a TTL of <em>this</em> machine's
 * monotonic clock, from when it was first seen here. Then exactly that version is deleted: either
 * the deletion or a renewal comes first, and the other one fails. Wall clocks do not matter.
 *
 * <p>It looks while this client waits for others, and otherwise until it has seen each session
 * renewed or ended.
 */
final class Expiry {
  private static final ClientLog log = ClientLog.of(Expiry.class);
  private static final int LOOKS_PER_TTL = 4;
  private static final long SHORTEST_PAUSE_MILLIS = 20;

  private final ApiServer server;
  private final String label;
  private final Writer writer;
  private final SnapshotCache cache;
  private final Duration usualPause;

  /** By session; used by one round at a time. */
  private final Map<String, Sighting> sightings = new HashMap<>();

  @GuardedBy("this")
  private int waits;

  @GuardedBy("this")
  private boolean asked;

  @GuardedBy("this")
  private boolean running;

  @GuardedBy("this")
  private boolean closed;

  /**
   * A session's version, and since when it is known.
   *
   * @param renewed whether it was seen with another version since the last call of {@link #look}
   */
  private record Sighting(
      String uid, long version, Duration ttl, long sinceNanos, boolean renewed) {
    Sighting undecided() {
      return new Sighting(uid, version, ttl, sinceNanos, false);
    }

    Duration left() {
      return ttl.minusNanos(System.nanoTime() - sinceNanos);
    }
  }

  Expiry(ApiServer server, String store, Writer writer, SnapshotCache cache, Duration ttl) {
    this.server = server;
    this.label = Keys.STORE + "=" + store;
    this.writer = writer;
    this.cache = cache;
    this.usualPause = ttl.dividedBy(LOOKS_PER_TTL);
  }

  /** Looks until each session was seen renewed or has ended. */
  void look() {
    synchronized (this) {
      asked = true;
      if (running || closed) {
        return;
      }
      running = true;
    }
    round();
  }

  /** Looks until the subscription is closed, while this client waits for others. */
  Subscription lookWhileWaiting() {
    synchronized (this) {
      waits++;
    }
    look();
    return () -> {
      synchronized (this) {
        waits--;
      }
    };
  }

  private void round() {
    synchronized (this) {
      if (closed) {
        running = false;
        return;
      }
      if (asked) {
        asked = false;
        sightings.replaceAll((session, sighting) -> sighting.undecided());
      }
    }
    // Sessions that are added after this are not missing in the list.
    Set<String> listed = new HashSet<>(cache.newest().annotations().sessions().toList());
    server
        .list(label)
        .thenApply(answer -> look(Json.list(answer.body(), "items"), listed))
        .whenComplete(
            (pause, error) -> {
              if (error != null) {
                log.debug("sessions cannot be listed", error);
              }
              next(error == null ? pause : usualPause);
            });
  }

  private void next(Duration pause) {
    synchronized (this) {
      boolean isDecided = sightings.values().stream().allMatch(Sighting::renewed);
      if (closed || (isDecided && waits == 0 && !asked)) {
        running = false;
        sightings.clear();
        return;
      }
    }
    // On the timer's own thread: sending does not block.
    CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
        .execute(this::round);
  }

  /** Returns the time until the next look. */
  private Duration look(List<?> leases, Set<String> expected) {
    Duration pause = usualPause;
    Set<String> found = new HashSet<>();
    for (Object item : leases) {
      Map<String, Object> lease = Json.object(item);
      String session = Json.text(Json.object(lease, "metadata"), "name");
      found.add(session);
      Sighting sighting = sightings.merge(session, sighting(lease), Expiry::newer);
      Duration left = sighting.left();
      if (left.isNegative() || left.isZero()) {
        bury(session, sighting);
      } else {
        pause = min(pause, min(left, sighting.ttl().dividedBy(LOOKS_PER_TTL)));
      }
    }
    sightings.keySet().retainAll(found);
    expected.removeAll(found);
    expected.forEach(this::endIfMissing);
    return pause.plusMillis(SHORTEST_PAUSE_MILLIS);
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  private static Sighting sighting(Map<String, Object> lease) {
    String seconds = Json.text(Json.object(lease, "spec"), "leaseDurationSeconds");
    return new Sighting(
        Json.text(Json.object(lease, "metadata"), "uid"),
        Reply.version(lease),
        // Others can delete this field, and then the session lives as long as it can have asked
        // for.
        seconds.isEmpty()
            ? KubernetesBackend.LONGEST_TTL
            : Duration.ofSeconds(Long.parseLong(seconds)),
        System.nanoTime(),
        false);
  }

  /** The list may be older than the one before, since servers have memories of their own. */
  private static Sighting newer(Sighting known, Sighting now) {
    return now.version() > known.version()
        ? new Sighting(now.uid(), now.version(), now.ttl(), now.sinceNanos(), true)
        : known;
  }

  private void bury(String session, Sighting sighting) {
    Map<String, Object> thisVersion =
        Map.of("uid", sighting.uid(), "resourceVersion", Long.toString(sighting.version()));
    server
        .delete(session, thisVersion)
        .whenComplete(
            (answer, error) -> {
              if (error != null) {
                log.debug("the session {} cannot be ended", session, error);
              } else if (answer.isOk() || answer.isMissing()) {
                log.info(
                    "the session {} was not renewed for {}, and has ended",
                    session,
                    sighting.ttl());
                end(session);
              }
            });
  }

  /** The list may lack a new session, so the last word has a read of etcd. */
  private void endIfMissing(String session) {
    server
        .get(session)
        .whenComplete(
            (answer, error) -> {
              if (error == null && answer.isMissing()) {
                end(session);
              }
            });
  }

  /** If this fails, a later look finds that the session's Lease is missing. */
  private void end(String session) {
    writer.change(transaction -> transaction.endSession(session));
  }

  synchronized void close() {
    closed = true;
  }
}
