package io.tenure.postgres;

import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.sql.SQLException;

/** What a failed request means. */
final class Failures {
  private static final String FOREIGN_KEY = "23503";

  /** If it is the log's disk, the server stops at once, perhaps after it has written the commit. */
  private static final String DISK_FULL = "53100";

  /** It ends the connection, at worst just after the commit. */
  private static final String TRANSACTION_TIMEOUT = "25P04";

  private Failures() {}

  /**
   * Maps an exception.
   *
   * @param sent whether a request was sent, and not only a connection opened
   */
  static StoreException of(SQLException e, boolean sent) {
    String state = e.getSQLState() == null ? "" : e.getSQLState();
    String server =
        isStandby(e)
            ? "PostgreSQL seems to be a read-only standby, and Tenure needs the primary: "
            : "PostgreSQL: ";
    return new StoreException(outcome(state, sent), server + e.getMessage(), e);
  }

  /** How a standby refuses a transaction that may write. It may be promoted soon. */
  static boolean isStandby(SQLException e) {
    return "0A000".equals(e.getSQLState());
  }

  private static Outcome outcome(String state, boolean sent) {
    if (state.equals(FOREIGN_KEY)) {
      return Outcome.SESSION_GONE;
    }
    if (sent && (state.equals(DISK_FULL) || state.equals(TRANSACTION_TIMEOUT))) {
      return Outcome.UNKNOWN;
    }
    return switch (state.length() < 2 ? "" : state.substring(0, 2)) {
      // Data, constraints, authentication, no database or schema, no rights or tables, and size.
      case "22", "23", "28", "3D", "3F", "42", "54" -> Outcome.REFUSED;
      // Read only, conflicts, no resources, a lock or timeout: the server has rolled it back.
      case "0A", "25", "40", "53", "55" -> Outcome.NOT_DONE;
      default ->
          sent && !state.equals("57014") && !state.equals("57P03")
              ? Outcome.UNKNOWN
              : Outcome.NOT_DONE;
    };
  }
}
