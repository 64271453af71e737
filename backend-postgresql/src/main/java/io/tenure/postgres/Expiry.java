package io.tenure.postgres;

import io.tenure.postgres.ExpiryQueries.Suspect;
import io.tenure.spi.ClientLog;
import io.tenure.spi.QueueName;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Ends the sessions of others that are not renewed any more. PostgreSQL does not do that, and its
 * clock may jump. So each client watches the counters of heartbeats, and ends a session whose
 * counter has not changed for the session's TTL by the client's own monotonic clock.
 *
 * <p>A client that lives for a shorter time leaves in the session's row for how long it has seen no
 * change, and the next one continues from there: their times do not overlap, since each begins
 * after it has read the sum of the others.
 */
final class Expiry {
  private static final ClientLog log = ClientLog.of(Expiry.class);

  private static final Executor NEXT =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

  private static final Executor SOON =
      CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS, Runnable::run);

  private final Requests keeper;
  private final Requests requests;
  private final Tables tables;
  private final Watches watches;
  private final AtomicBoolean begun = new AtomicBoolean();

  /** By session. Only the keeper's thread changes it. */
  private final Map<Long, Observation> observed = new ConcurrentHashMap<>();

  /** The queues in which each late session was found, until it is renewed or has ended. */
  private final Map<Long, Set<QueueName>> blocking = new ConcurrentHashMap<>();

  /**
   * Completes when the last dead session of a round was tried. Only the keeper's thread uses it.
   */
  private CompletableFuture<Boolean> round = CompletableFuture.completedFuture(true);

  /**
   * A counter, for how long others have seen it, and when it was first seen here: after the answer,
   * so at least as late as its change. In another history, later heartbeats may be missing.
   */
  private record Observation(Suspect read, long atNanos) {
    boolean isOf(Suspect now) {
      return read.beats() == now.beats() && read.history().equals(now.history());
    }

    long seenMillis() {
      return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - atNanos);
    }
  }

  Expiry(Requests keeper, Requests requests, Tables tables, Watches watches) {
    this.keeper = keeper;
    this.requests = requests;
    this.tables = tables;
    this.watches = watches;
  }

  /** Begins to watch. Idempotent. */
  void begin() {
    if (!begun.getAndSet(true)) {
      NEXT.execute(this::look);
    }
  }

  private void look() {
    if (!keeper.isClosed()) {
      keeper
          .ask(this::read)
          .whenComplete(
              (done, error) -> {
                if (error != null) {
                  log.debug("PostgreSQL's sessions cannot be read; trying again", error);
                }
                NEXT.execute(this::look);
              });
    }
  }

  private int read(Connection connection) throws SQLException {
    if (!tables.exist(connection)) {
      return 0;
    }
    Set<Long> present = new HashSet<>();
    List<Suspect> dead = new ArrayList<>();
    for (Suspect now : ExpiryQueries.suspects(connection, watches.sessions())) {
      long session = now.session();
      present.add(session);
      Observation first = observed.get(session);
      if (first == null || !first.isOf(now)) {
        first = new Observation(now, System.nanoTime());
        observed.put(session, first);
      }
      if (!now.isLate()) {
        blocking.remove(session);
      }
      if (now.ended() || first.read.silentMillis() + first.seenMillis() >= now.ttlMillis()) {
        dead.add(now);
      }
    }
    observed.keySet().retainAll(present);
    blocking.keySet().retainAll(present);
    expire(dead);
    return present.size();
  }

  /**
   * Ends dead sessions one after the other, unless the previous round is still running. Sessions
   * whose rows are locked would otherwise occupy all threads that acquire and release names.
   */
  private void expire(List<Suspect> dead) {
    if (!round.isDone()) {
      return;
    }
    for (Suspect suspect : dead) {
      round = round.thenCompose(previous -> expire(suspect));
    }
  }

  private CompletableFuture<Boolean> expire(Suspect dead) {
    return requests
        .ask(
            connection -> {
              ExpiryQueries.expire(connection, dead.session(), dead.beats());
              return true;
            })
        .exceptionally(
            error -> {
              log.debug("session {} cannot be ended yet", dead.session(), error);
              return false;
            });
  }

  /**
   * Waits until sessions that seem to be dead have ended or are renewed. A single attempt to
   * acquire their lock would otherwise end at once, and if there are only such attempts, nothing
   * would end them.
   *
   * @return whether that has happened in time
   */
  CompletableFuture<Boolean> awaitEnd(Long[] late, long untilNanos) {
    return keeper
        .ask(
            connection -> {
              read(connection);
              return !ExpiryQueries.isAnyLate(connection, late);
            })
        .thenCompose(
            settled ->
                settled || System.nanoTime() - untilNanos >= 0
                    ? CompletableFuture.completedFuture(settled)
                    : CompletableFuture.runAsync(() -> {}, SOON)
                        .thenCompose(none -> awaitEnd(late, untilNanos)));
  }

  void blocks(Long[] late, Set<QueueName> queues) {
    for (Long session : late) {
      blocking.computeIfAbsent(session, any -> ConcurrentHashMap.newKeySet()).addAll(queues);
    }
  }

  /** How long it may take to end the late sessions of a queue, with time for the requests. */
  Duration pending(QueueName queue, Duration reserve) {
    return observed.entrySet().stream()
        .filter(one -> blocking.getOrDefault(one.getKey(), Set.of()).contains(queue))
        .map(one -> reserve.plusMillis(one.getValue().read.ttlMillis()))
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /** Leaves what this client has seen of late sessions to the next one. */
  CompletableFuture<Boolean> keep() {
    if (observed.values().stream().noneMatch(seen -> seen.read.isLate())) {
      return CompletableFuture.completedFuture(false);
    }
    return keeper.ask(
        connection -> {
          for (Observation seen : observed.values()) {
            if (seen.read.isLate()) {
              ExpiryQueries.keep(connection, seen.read, seen.seenMillis());
            }
          }
          return true;
        });
  }
}
