package io.tenure.postgres;

import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.sql.SQLException;
import java.util.concurrent.CompletionException;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** What a failed request means. */
final class Failures {
  static final String DROPPED = "Tenure's tables have been dropped";

  private static final String FOREIGN_KEY = "23503";
  private static final String LOCK_TIMEOUT = "55P03";
  private static final String NO_SCHEMA = "3F000";
  private static final String NO_TABLE = "42P01";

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
    if (isLockTimeout(e)) {
      return new StoreException.InUse(
          "another transaction holds a lock on Tenure's tables: " + e.getMessage());
    }
    String state = e.getSQLState() == null ? "" : e.getSQLState();
    String server =
        isStandby(e)
            ? "PostgreSQL seems to be a read-only standby, and Tenure needs the primary: "
            : "PostgreSQL: ";
    return new StoreException(outcome(state, sent), server + e.getMessage(), e);
  }

  /**
   * Tells whether a standby has refused a transaction that may write. The state alone stands for
   * any unsupported feature, and the message may be translated, so the routine decides.
   */
  static boolean isStandby(SQLException e) {
    if (!"0A000".equals(e.getSQLState())) {
      return false;
    }
    ServerErrorMessage details =
        e instanceof PSQLException driver ? driver.getServerErrorMessage() : null;
    return details == null || "call_bool_check_hook".equals(details.getRoutine());
  }

  static boolean isLockTimeout(SQLException e) {
    return LOCK_TIMEOUT.equals(e.getSQLState());
  }

  static boolean isMissingTable(SQLException e) {
    return NO_TABLE.equals(e.getSQLState()) || NO_SCHEMA.equals(e.getSQLState());
  }

  /** Returns the failure that a dependent stage has wrapped. */
  static Throwable unwrap(Throwable error) {
    Throwable cause = error.getCause();
    return error instanceof CompletionException && cause != null ? cause : error;
  }

  private static Outcome outcome(String state, boolean sent) {
    if (state.equals(FOREIGN_KEY)) {
      return Outcome.SESSION_GONE;
    }
    if (sent && (state.equals(DISK_FULL) || state.equals(TRANSACTION_TIMEOUT))) {
      return Outcome.UNKNOWN;
    }
    return switch (state.length() < 2 ? "" : state.substring(0, 2)) {
      // Data, constraints, authentication, no database or schema, permissions or tables, and size.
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
