package io.tenure.postgres;

import io.tenure.spi.ClientSpec;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * The rows of sessions. Each is valid in the {@linkplain Tables#HISTORY history} that it began in.
 */
final class Sessions {
  private static final String IS_CURRENT = "history = " + Tables.HISTORY;

  /** SQL: no row if the session has ended, and false if it is of another history. */
  static final String STATE = state(":session");

  private static final Sql OPEN =
      Sql.transaction(
          Tables.ADOPT,
          """
          INSERT INTO tenure_session (id, client, ttl_millis, history)
          SELECT nextval('tenure_revision'), :client, :ttl, %s RETURNING id"""
              .formatted(Tables.HISTORY));

  private static final Sql HEARTBEAT =
      Sql.transaction(
          """
          UPDATE tenure_session SET beats = beats + 1, silent_millis = 0, renewed = clock_timestamp()
          WHERE id = :session AND NOT ended RETURNING
          """
              + IS_CURRENT);

  private Sessions() {}

  /** Like {@link #STATE}, for an expression. */
  static String state(String id) {
    return "SELECT " + IS_CURRENT + " FROM tenure_session WHERE NOT ended AND id = " + id;
  }

  static long open(Connection connection, ClientSpec spec) throws SQLException {
    Map<String, ?> values = Map.of("client", spec.candidate(), "ttl", spec.ttl().toMillis());
    return OPEN.last(connection, values).get(0).number(0);
  }

  static void renew(Connection connection, long session) throws SQLException {
    check(session, HEARTBEAT.last(connection, Map.of("session", session)));
  }

  /** Throws unless the answer to {@link #STATE} says that the session is live. */
  static void check(long session, List<Row> state) {
    if (state.isEmpty() || !state.get(0).flag(0)) {
      throw ended(session, !state.isEmpty());
    }
  }

  static StoreException ended(long session, boolean isOfAnotherHistory) {
    return isOfAnotherHistory
        ? new StoreException(
            Outcome.STORE_REGRESSED,
            "session " + session + " is from before a standby took over, or a dump was restored")
        : new StoreException(Outcome.SESSION_GONE, "session " + session + " has ended");
  }
}
