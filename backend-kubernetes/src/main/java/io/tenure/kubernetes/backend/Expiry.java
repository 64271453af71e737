package io.tenure.kubernetes.backend;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tenure.Subscription;
import io.tenure.internal.kubernetes.Json;
import io.tenure.spi.ClientLog;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Ends the sessions of clients that have died, since the API server expires nothing.
 *
 * <p>A session has died if its Lease was not renewed for a TTL of <em>this</em> machine's monotonic
 * clock. Then exactly that version is deleted: either the deletion or a renewal comes first, and
 * the other one fails. No wall clock decides.
 *
 * <p>A client that lives for a shorter time notes in that Lease for how long it has seen no
 * renewal, and the next one continues from there: their times do not overlap, since each begins
 * after it has read the sum of the others. A renewal deletes the note.
 *
 * <p>It lists the sessions while this client waits for others, and otherwise until it has seen each
 * one renewed or ended. Among many, a waiter reads only those that it waits for, since the cost of
 * all lists grows with the square of their number.
 */
final class Expiry {
  private static final ClientLog log = ClientLog.of(Expiry.class);
  private static final int LOOKS_PER_TTL = 4;
  private static final int FEW_SESSIONS = 10;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long SHORTEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final ApiServer server;
  private final Writer writer;
  private final SnapshotCache cache;
  private final long usualPauseNanos;

  /** By session. */
  private final Map<String, Observation> observed = new ConcurrentHashMap<>();

  /** The sessions of the last call of {@link #look} that were not seen renewed since. */
  private final Set<String> undecided = ConcurrentHashMap.newKeySet();

  private final Map<Object, Optional<String>> waits = new ConcurrentHashMap<>();
  private volatile boolean closed;

  @GuardedBy("this")
  private boolean asked;

  @GuardedBy("this")
  private boolean running;

  /** The sessions of the last round, whose TTLs have determined the pause after it. */
  private volatile Set<String> known = Set.of();

  private volatile CompletableFuture<Boolean> pause = completedFuture(true);

  /**
   * What is known of a session.
   *
   * @param sinceNanos at least as late as its last renewal
   * @param wasRenewed whether an earlier renewal was seen here, so that no hint is needed
   */
  private record Observation(SessionLease lease, long sinceNanos, boolean wasRenewed) {
    Duration silence() {
      return Duration.ofNanos(System.nanoTime() - sinceNanos);
    }

    long leftNanos() {
      return lease.ttl().minus(silence()).toNanos();
    }

    boolean isLate() {
      return !wasRenewed && lease.seemsLate();
    }
  }

  Expiry(ApiServer server, Writer writer, SnapshotCache cache, Duration ttl) {
    this.server = server;
    this.writer = writer;
    this.cache = cache;
    this.usualPauseNanos = ttl.toNanos() / LOOKS_PER_TTL;
  }

  /** Looks until each session was seen renewed or has ended. */
  void look() {
    boolean wasRunning;
    synchronized (this) {
      asked = true;
      wasRunning = running;
      running = true;
    }
    if (wasRunning) {
      wakeForNewSessions();
    } else {
      round();
    }
  }

  /** Their TTLs may be much shorter than the pause. */
  private void wakeForNewSessions() {
    if (!cache.newest().annotations().sessions().allMatch(known::contains)) {
      pause.complete(true);
    }
  }

  /** Looks until the subscription is closed, while this client waits for a session, or any. */
  Subscription lookWhileWaiting(Optional<String> session) {
    Object wait = new Object();
    waits.put(wait, session);
    look();
    return () -> waits.remove(wait);
  }

  private void round() {
    if (closed) {
      return;
    }
    boolean wasAsked;
    synchronized (this) {
      wasAsked = asked;
      asked = false;
    }
    // Sessions that are added after this are not missing in the list.
    Set<String> expected = Set.copyOf(cache.newest().annotations().sessions().toList());
    Set<Optional<String>> awaited = Set.copyOf(waits.values());
    boolean needsAll =
        wasAsked || !undecided.isEmpty() || awaited.contains(Optional.<String>empty());
    CompletableFuture<?> read =
        needsAll || expected.size() <= FEW_SESSIONS || awaited.size() > FEW_SESSIONS
            ? server
                .listSessions()
                .thenCompose(
                    reply -> checkAll(Json.list(reply.body(), "items"), expected, wasAsked))
            : checkOnly(awaited.stream().flatMap(Optional::stream).toList());
    read.whenComplete(
        (done, error) -> {
          if (error != null) {
            failed(error);
            look();
            after(Math.min(usualPauseNanos, RETRY_NANOS)).execute(this::round);
          } else if (goesOn()) {
            pauseUntilNextRound();
          }
        });
  }

  private synchronized void pauseUntilNextRound() {
    long nanos =
        observed.keySet().containsAll(undecided)
            ? usualPauseNanos
            : Math.min(usualPauseNanos, RETRY_NANOS);
    for (Observation seen : observed.values()) {
      nanos = Math.min(nanos, seen.lease().ttl().toNanos() / LOOKS_PER_TTL);
      long leftNanos = seen.leftNanos();
      nanos = Math.min(nanos, leftNanos > 0 ? leftNanos : RETRY_NANOS);
    }
    pause = new CompletableFuture<Boolean>().completeOnTimeout(true, nanos, TimeUnit.NANOSECONDS);
    pause.thenRunAsync(this::round, after(0));
    if (asked) {
      wakeForNewSessions();
    }
  }

  private synchronized boolean goesOn() {
    running = asked || !waits.isEmpty() || !undecided.isEmpty();
    if (!running) {
      observed.clear();
    }
    return running;
  }

  /** On the timer's own thread: sending does not block. */
  private static Executor after(long nanos) {
    return CompletableFuture.delayedExecutor(
        nanos + SHORTEST_PAUSE_NANOS, TimeUnit.NANOSECONDS, Runnable::run);
  }

  private CompletableFuture<Void> checkAll(List<?> leases, Set<String> expected, boolean wasAsked) {
    Set<String> all = new HashSet<>(expected);
    Set<String> suspects = new HashSet<>(expected);
    for (Object item : leases) {
      SessionLease lease = SessionLease.of(Json.object(item));
      all.add(lease.id());
      if (observe(lease, true).leftNanos() > 0) {
        suspects.remove(lease.id());
      } else {
        suspects.add(lease.id());
      }
    }
    known = all;
    observed.keySet().retainAll(all);
    undecided.retainAll(all);
    undecided.addAll(wasAsked ? all : suspects);
    return checkEach(suspects);
  }

  private CompletableFuture<Void> checkOnly(List<String> sessions) {
    known = Set.copyOf(sessions);
    observed.keySet().retainAll(sessions);
    return checkEach(sessions);
  }

  private CompletableFuture<Void> checkEach(Collection<String> sessions) {
    return CompletableFuture.allOf(
        sessions.stream().map(this::check).toArray(CompletableFuture<?>[]::new));
  }

  /** A list may be older than the one before, since servers have memories of their own. */
  private Observation observe(SessionLease lease, boolean mayBeStale) {
    long sinceNanos = System.nanoTime() - lease.silence().toNanos();
    return observed.merge(
        lease.id(),
        new Observation(lease, sinceNanos, false),
        (before, first) -> {
          if (mayBeStale && lease.version() < before.lease().version()) {
            return before;
          }
          if (lease.renewal() == before.lease().renewal()) {
            long earlier = before.sinceNanos() - sinceNanos < 0 ? before.sinceNanos() : sinceNanos;
            return new Observation(lease, earlier, before.wasRenewed());
          }
          undecided.remove(lease.id());
          return new Observation(lease, sinceNanos, true);
        });
  }

  /**
   * Reads a session from etcd, which has the last word, and ends it if it is dead.
   *
   * @return whether it has ended; never fails, since the next look tries again
   */
  private CompletableFuture<Boolean> check(String session) {
    return server
        .get(session)
        .thenCompose(
            reply ->
                reply.isMissing()
                    ? end(session)
                    : expire(observe(SessionLease.of(reply.body()), false)))
        .exceptionally(Expiry::failed);
  }

  private CompletableFuture<Boolean> expire(Observation seen) {
    if (seen.leftNanos() > 0) {
      return completedFuture(false);
    }
    SessionLease lease = seen.lease();
    return server
        .delete(lease.id(), lease.preconditions())
        .thenCompose(
            reply -> {
              if (!reply.isOk() && !reply.isMissing()) {
                return completedFuture(false);
              }
              log.info(
                  "the session {} was not renewed for {}, and has ended", lease.id(), lease.ttl());
              return end(lease.id());
            });
  }

  private CompletableFuture<Boolean> end(String session) {
    return writer
        .change(transaction -> transaction.endSession(session))
        .thenApply(
            was -> {
              observed.remove(session);
              return true;
            });
  }

  /** An outage is reported by the renewals, but a right that was taken away only here. */
  private static boolean failed(Throwable error) {
    if (ErrorMapper.unwrap(error) instanceof StoreException e && e.outcome() == Outcome.REFUSED) {
      log.warn("the sessions of dead clients cannot be ended: {}", String.valueOf(e.getMessage()));
    } else {
      log.debug("the sessions of others cannot be checked; trying again", error);
    }
    return false;
  }

  /**
   * Waits for the end of a session if it seems to be dead. A single attempt to acquire its lock
   * would otherwise end at once, and if there are only such attempts, nothing would end the
   * session.
   *
   * @return whether it has ended within the patience; never fails
   */
  CompletableFuture<Boolean> awaitEnd(String session, long patienceNanos) {
    Observation before = observed.get(session);
    look();
    if (before != null && !before.isLate()) {
      return completedFuture(false);
    }
    return check(session)
        .thenCompose(
            ended -> {
              Observation seen = observed.get(session);
              if (ended || seen == null || !seen.isLate()) {
                return completedFuture(ended);
              }
              return seen.leftNanos() > patienceNanos
                  ? new CompletableFuture<Boolean>()
                  : completedFuture(session).thenComposeAsync(this::check, after(seen.leftNanos()));
            })
        .completeOnTimeout(false, patienceNanos, TimeUnit.NANOSECONDS);
  }

  /** How long it may take to end a session; empty unless it seems to be dead. */
  Optional<Duration> pending(String session) {
    return Optional.ofNullable(observed.get(session))
        .filter(Observation::isLate)
        .map(seen -> seen.lease().ttl());
  }

  /** Stops looking, and leaves what this client has seen of late sessions to the next one. */
  CompletableFuture<?> close() {
    closed = true;
    pause.cancel(false);
    return CompletableFuture.allOf(
        observed.values().stream()
            .filter(Observation::isLate)
            .map(seen -> server.merge(seen.lease().id(), seen.lease().noteSilence(seen.silence())))
            .toArray(CompletableFuture<?>[]::new));
  }
}
