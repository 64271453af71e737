package io.tenure.postgres;

import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.sql.SQLException;
import java.util.Map;

/**
 * Identifies a <i>history</i>: a period in which the server cannot have lost a committed write.
 *
 * <p>A history's identifier consists of the server's start time, the database's name and the OID of
 * the table of entries. It changes with each restart, each promotion of a standby and each restore,
 * and every role may read it on every managed service. A session belongs to one history at a time,
 * and moves to the next history only if it can {@linkplain RecentWrites prove} that it has lost
 * nothing.
 *
 * <p>The first version of this backend keeps a different kind of history in {@code tenure_server}.
 * This version never updates that row, so the two versions do not end each other's sessions.
 */
final class History {
  /**
   * Begins the value in the sessions' column {@code history}. The first version of Tenure wrote
   * values without this prefix.
   */
  static final String PREFIX = "started ";

  /** An SQL expression for the current history. */
  static final String CURRENT =
      """
      ('%s' || extract(epoch FROM pg_postmaster_start_time()) || '/' || current_database()
        || '/' || 'tenure_entry'::regclass::oid)"""
          .formatted(PREFIX);

  /**
   * Advances the sequence, so that no revision of an earlier history is given out again.
   *
   * <p>The sequence continues from the number of microseconds since 1970, which grows faster than
   * revisions do and fits into 54 bits until the year 2540. If a session already exists in the
   * current history, the sequence has already been advanced. The row lock excludes other clients
   * that set the sequence, including clients of the first version. If the clock is behind, the gap
   * of 1,000 covers concurrent calls of {@code nextval}.
   */
  static final String ADVANCE =
      """
      SELECT setval('tenure_revision', greatest(nextval('tenure_revision') + 1000,
        (extract(epoch FROM clock_timestamp()) * 1000000)::bigint))
      FROM (SELECT FROM tenure_server
        WHERE :regressed OR NOT EXISTS (SELECT FROM tenure_session WHERE history = %s)
        FOR UPDATE) locked"""
          .formatted(CURRENT);

  private static final Sql ENTER = Sql.transaction(ADVANCE, "SELECT " + CURRENT);

  private History() {}

  /** Advances the sequence for a client without a session, and returns the current history. */
  static String enter(Db db) throws SQLException {
    return ENTER.last(db, Map.of("regressed", false)).get(0).text(0);
  }

  /** Tells whether two histories differ only in the server's start time. */
  static boolean haveSameTables(String one, String other) {
    return one.startsWith(PREFIX)
        && one.substring(one.indexOf('/')).equals(other.substring(other.indexOf('/')));
  }

  /**
   * Signals that a request reached a server whose history differs from the history that the client
   * knows.
   */
  static final class Changed extends StoreException {
    private static final long serialVersionUID = 1L;

    Changed() {
      super(Outcome.NOT_DONE, "PostgreSQL has restarted, or another server has taken over");
    }
  }
}
