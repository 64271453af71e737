package io.tenure.kubernetes.backend;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.toSet;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tenure.Subscription;
import io.tenure.internal.kubernetes.Json;
import io.tenure.internal.support.Causes;
import io.tenure.internal.support.ExpiryRule;
import io.tenure.spi.ClientLog;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import io.tenure.spi.Ticker;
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
 * <p>{@link ExpiryRule} decides which sessions are dead. This class then deletes exactly the
 * version of the session's Lease that it has read, so either the deletion or a renewal fails.
 *
 * <p>It lists the sessions while this client waits for other clients, and otherwise until it has
 * seen each session renewed or ended. In a large store, a waiter near the head of its queue reads
 * only the sessions ahead of it, because the cost of all lists grows with the square of their size.
 */
final class Expiry {
  private static final ClientLog log = ClientLog.of(Expiry.class);
  private static final int LOOKS_PER_TTL = 4;
  private static final int FEW_SESSIONS = 10;
  private static final int MAX_SINGLE_READS = 3;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final ApiServer server;
  private final Writer writer;
  private final SnapshotCache cache;
  private final long usualPauseNanos;

  private final ExpiryRule<String> rule = new ExpiryRule<>(Ticker.system());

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
   * @param wasRenewed whether an earlier renewal was seen here, so that no hint is needed
   * @param isDead the rule's verdict on this state of the Lease
   */
  private record Observation(SessionLease lease, boolean wasRenewed, boolean isDead) {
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
    Set<String> ahead = sessionsUpTo(awaited.stream().flatMap(Optional::stream).collect(toSet()));
    boolean needsAll =
        wasAsked || !undecided.isEmpty() || awaited.contains(Optional.<String>empty());
    CompletableFuture<?> read =
        needsAll || expected.size() <= FEW_SESSIONS || ahead.size() > MAX_SINGLE_READS
            ? server
                .listSessions()
                .thenCompose(
                    reply -> checkAll(Json.list(reply.body(), "items"), expected, wasAsked))
            : checkOnly(ahead);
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

  /** Adds the sessions ahead of the awaited sessions, because several clients can die together. */
  private Set<String> sessionsUpTo(Set<String> awaited) {
    Set<String> sessions = new HashSet<>(awaited);
    for (StoredQueue queue : cache.newest().annotations().queues().toList()) {
      boolean isAhead = false;
      for (int i = queue.entries().size() - 1; i >= 0; i--) {
        String owner = queue.entries().get(i).session();
        isAhead |= awaited.contains(owner);
        if (isAhead) {
          sessions.add(owner);
        }
      }
    }
    sessions.remove(Annotations.EVERYONE);
    return sessions;
  }

  private long leftNanos(Observation seen) {
    return rule.remaining(seen.lease().id()).orElse(seen.lease().ttl()).toNanos();
  }

  private void retainAll(Set<String> sessions) {
    observed.keySet().retainAll(sessions);
    rule.retainAll(sessions);
  }

  private synchronized void pauseUntilNextRound() {
    long nanos =
        observed.keySet().containsAll(undecided)
            ? usualPauseNanos
            : Math.min(usualPauseNanos, RETRY_NANOS);
    for (Observation seen : observed.values()) {
      nanos = Math.min(nanos, seen.lease().ttl().toNanos() / LOOKS_PER_TTL);
      long leftNanos = leftNanos(seen);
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
      retainAll(Set.of());
    }
    return running;
  }

  /** On the timer's own thread: sending does not block. */
  private static Executor after(long nanos) {
    return CompletableFuture.delayedExecutor(
        nanos + MIN_PAUSE_NANOS, TimeUnit.NANOSECONDS, Runnable::run);
  }

  private CompletableFuture<Void> checkAll(List<?> leases, Set<String> expected, boolean wasAsked) {
    Set<String> all = new HashSet<>(expected);
    Set<String> suspects = new HashSet<>(expected);
    for (Object item : leases) {
      SessionLease lease = SessionLease.of(Json.object(item));
      all.add(lease.id());
      if (!observe(lease, true).isDead()) {
        suspects.remove(lease.id());
      } else {
        suspects.add(lease.id());
      }
    }
    known = all;
    retainAll(all);
    undecided.retainAll(all);
    undecided.addAll(wasAsked ? all : suspects);
    return checkEach(suspects);
  }

  private CompletableFuture<Void> checkOnly(Set<String> sessions) {
    known = sessions;
    retainAll(sessions);
    return checkEach(sessions);
  }

  private CompletableFuture<Void> checkEach(Collection<String> sessions) {
    return CompletableFuture.allOf(
        sessions.stream().map(this::check).toArray(CompletableFuture<?>[]::new));
  }

  /** A list may be older than the one before, since servers have memories of their own. */
  private Observation observe(SessionLease lease, boolean mayBeStale) {
    return observed.compute(
        lease.id(),
        (id, before) -> {
          SessionLease newest =
              mayBeStale && before != null && lease.version() < before.lease().version()
                  ? before.lease()
                  : lease;
          ExpiryRule.Verdict verdict = rule.observe(id, newest.sighting());
          boolean renewed = verdict == ExpiryRule.Verdict.RENEWED;
          if (renewed) {
            undecided.remove(id);
          }
          return new Observation(
              newest,
              renewed || (before != null && before.wasRenewed()),
              verdict == ExpiryRule.Verdict.DEAD);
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
    if (!seen.isDead()) {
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
              rule.forget(session);
              return true;
            });
  }

  /** An outage is reported by the renewals, but a right that was taken away only here. */
  private static boolean failed(Throwable error) {
    if (ErrorMapper.unwrap(error) instanceof StoreException e && e.outcome() == Outcome.REFUSED) {
      log.warn("the sessions of dead clients cannot be ended: {}", Causes.message(e));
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
              return leftNanos(seen) > patienceNanos
                  ? new CompletableFuture<Boolean>()
                  : completedFuture(session).thenComposeAsync(this::check, after(leftNanos(seen)));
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
            .map(this::noteSilence)
            .toArray(CompletableFuture<?>[]::new));
  }

  /** If the rule has seen a later renewal meanwhile, the Lease's version refuses the note. */
  private CompletableFuture<Reply> noteSilence(Observation seen) {
    SessionLease lease = seen.lease();
    return server.merge(lease.id(), lease.noteSilence(rule.silence(lease.id())));
  }
}
