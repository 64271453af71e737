package io.tenure.postgres;

import io.tenure.spi.ClientLog;
import io.tenure.spi.QueueName;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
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

  /**
   * The sessions to watch: those ahead of this client's entries, and those that seem to be late.
   * The server's clock only saves reading the others. After a jump, in either direction, a live
   * session is in this list until its next heartbeat, and a dead one stays.
   */
  private static final Sql SUSPECTS =
      Sql.transaction(
          """
          SELECT id, beats, ttl_millis, ended, silent_millis, %s, %s FROM tenure_session
          WHERE ended OR id = ANY (:watched) OR %s"""
              .formatted(isLate(1), Tables.HISTORY, isLate(0.3)));

  private static final Sql KEEP =
      Sql.transaction(
          """
          UPDATE tenure_session SET silent_millis = silent_millis + :seen
          WHERE id = :session AND beats = :beats AND silent_millis = :before""");

  private static final Sql STILL_LATE =
      Sql.transaction(
          "SELECT 1 FROM tenure_session WHERE id = ANY (:late) AND NOT ended AND " + isLate(1));

  /**
   * The session first, so that it cannot be renewed any more. An entry that a user's transaction
   * keeps remains, and so does the session, until a later attempt.
   */
  private static final Sql END =
      Sql.transaction(
          """
          UPDATE tenure_session SET ended = true
          WHERE id = :session AND NOT ended AND (beats = :beats OR :always)""",
          """
          WITH gone AS (
            DELETE FROM tenure_entry WHERE (queue, revision) IN (
              SELECT e.queue, e.revision FROM tenure_entry e JOIN tenure_session s ON s.id = e.session
              WHERE s.id = :session AND s.ended FOR UPDATE OF e SKIP LOCKED)
            RETURNING queue, revision)
          SELECT %s FROM gone"""
              .formatted(Entries.NOTIFY_WAITER),
          """
          DELETE FROM tenure_cell WHERE session IN (
            SELECT id FROM tenure_session WHERE id = :session AND ended)""",
          """
          DELETE FROM tenure_session s WHERE id = :session AND ended
            AND NOT EXISTS (SELECT FROM tenure_entry WHERE session = s.id)""");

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
   * A counter, for how long others have seen it, and when it was first seen here: after the answer,
   * so at least as late as its change. In another history, later heartbeats may be missing.
   */
  private record Observation(
      String history, long beats, long ttlMillis, long silentMillis, long atNanos, boolean isLate) {
    long seenMillis() {
      return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - atNanos);
    }
  }

  /** SQL: whether a session seems not to be renewed for a part of its TTL, or to be from later. */
  static String isLate(double part) {
    return "clock_timestamp() - renewed NOT BETWEEN interval '0'"
        + " AND ttl_millis * interval '"
        + part
        + " milliseconds'";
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
    for (Row row : SUSPECTS.last(connection, Map.of("watched", watches.sessions()))) {
      long session = row.number(0);
      long beats = row.number(1);
      present.add(session);
      Observation first = observed.get(session);
      if (first == null || first.beats != beats || !first.history.equals(row.text(6))) {
        first =
            new Observation(
                row.text(6), beats, row.number(2), row.number(4), System.nanoTime(), row.flag(5));
        observed.put(session, first);
      }
      if (!row.flag(5)) {
        blocking.remove(session);
      }
      if (row.flag(3) || first.silentMillis + first.seenMillis() >= row.number(2)) {
        end(session, beats, false)
            .whenComplete(
                (done, error) -> {
                  if (error != null) {
                    log.debug("session {} cannot be ended yet", session, error);
                  }
                });
      }
    }
    observed.keySet().retainAll(present);
    blocking.keySet().retainAll(present);
    return present.size();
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
              return STILL_LATE.last(connection, Map.of("late", late)).isEmpty();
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
        .map(one -> reserve.plusMillis(one.getValue().ttlMillis))
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /** Leaves what this client has seen of late sessions to the next one. */
  CompletableFuture<Boolean> keep() {
    if (observed.values().stream().noneMatch(Observation::isLate)) {
      return CompletableFuture.completedFuture(false);
    }
    return keeper.ask(
        connection -> {
          for (Map.Entry<Long, Observation> one : observed.entrySet()) {
            Observation seen = one.getValue();
            if (seen.isLate) {
              KEEP.run(
                  connection,
                  Map.of(
                      "session",
                      one.getKey(),
                      "beats",
                      seen.beats,
                      "before",
                      seen.silentMillis,
                      "seen",
                      seen.seenMillis()));
            }
          }
          return true;
        });
  }

  /**
   * Ends a session.
   *
   * @param beats its counter
   * @param always whether it ends though the counter has changed
   */
  CompletableFuture<Boolean> end(long session, long beats, boolean always) {
    return requests.ask(
        connection -> {
          END.run(connection, Map.of("session", session, "beats", beats, "always", always));
          return true;
        });
  }
}
