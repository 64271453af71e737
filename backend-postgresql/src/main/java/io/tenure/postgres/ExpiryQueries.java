package io.tenure.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** What {@link Expiry} reads and changes in the tables. */
final class ExpiryQueries {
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
  private static final String END =
      String.join(
          ";\n",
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

  private static final Sql CLOSE = Sql.transaction(END);

  /** A frozen client can keep the rows of its session locked. The next round tries again. */
  private static final Sql EXPIRE = Sql.transaction("SET LOCAL lock_timeout = '100ms'", END);

  /**
   * The row of a session.
   *
   * @param silentMillis for how long former clients have seen this counter
   * @param isLate whether it has not been renewed for its TTL, by the server's clock
   * @param history the server's present one
   */
  record Suspect(
      long session,
      long beats,
      long ttlMillis,
      boolean ended,
      long silentMillis,
      boolean isLate,
      String history) {}

  private ExpiryQueries() {}

  /** SQL: whether a session seems not to be renewed for a part of its TTL, or to be from later. */
  static String isLate(double part) {
    return "clock_timestamp() - renewed NOT BETWEEN interval '0'"
        + " AND ttl_millis * interval '"
        + part
        + " milliseconds'";
  }

  static List<Suspect> suspects(Connection connection, Long[] watched) throws SQLException {
    return SUSPECTS.last(connection, Map.of("watched", watched)).stream()
        .map(
            row ->
                new Suspect(
                    row.number(0),
                    row.number(1),
                    row.number(2),
                    row.flag(3),
                    row.number(4),
                    row.flag(5),
                    row.text(6)))
        .toList();
  }

  static boolean isAnyLate(Connection connection, Long[] sessions) throws SQLException {
    return !STILL_LATE.last(connection, Map.of("late", sessions)).isEmpty();
  }

  /** Adds to the silence of a session, unless its row has changed since it was read. */
  static void keep(Connection connection, Suspect read, long seenMillis) throws SQLException {
    KEEP.run(
        connection,
        Map.of(
            "session", read.session,
            "beats", read.beats,
            "before", read.silentMillis,
            "seen", seenMillis));
  }

  /** Ends the session of another client, unless its counter has changed. */
  static void expire(Connection connection, long session, long beats) throws SQLException {
    EXPIRE.run(connection, Map.of("session", session, "beats", beats, "always", false));
  }

  /** Ends a session of this client. */
  static void close(Connection connection, long session) throws SQLException {
    CLOSE.run(connection, Map.of("session", session, "beats", 0L, "always", true));
  }
}
