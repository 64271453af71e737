package io.tenure.postgres;

import io.tenure.Lease;
import io.tenure.LeaseLostException;
import io.tenure.LossReason;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/** Ties a user's transaction to a lease. */
final class LeaseCheck {
  /**
   * A row of the lease for each of its names. Who takes a name over must delete its row first, and
   * waits for this lock. The server ends the transaction if its process does not continue within
   * the session's TTL, unless the user has set a shorter time. In another history the row may be
   * that of a waiter.
   */
  private static final String KEEP =
      """
      SELECT count(*) = max(together),
        set_config('idle_in_transaction_session_timeout', least(max(ttl_millis), nullif(1000 *
          extract(epoch FROM current_setting('idle_in_transaction_session_timeout')::interval),
          0)::bigint)::text, true)
      FROM (
        SELECT e.together, s.ttl_millis FROM tenure_entry e JOIN tenure_session s ON s.id = e.session
        WHERE e.revision + 0 = ? AND NOT s.ended AND s.history = %s FOR KEY SHARE OF e) kept"""
          .formatted(Tables.HISTORY);

  private static final String UNDEFINED_TABLE = "42P01";

  private LeaseCheck() {}

  static void require(Connection transaction, Lease lease) throws SQLException {
    try (PreparedStatement statement = transaction.prepareStatement(KEEP)) {
      // Only now: a pool for JTA may join the transaction with the first statement.
      if (transaction.getAutoCommit()) {
        throw new IllegalStateException(
            "the connection commits each statement by itself, so the lease on '"
                + lease.name()
                + "' would be kept for no later one: call setAutoCommit(false) before");
      }
      lease.ensureHeld(Duration.ZERO);
      statement.setLong(1, lease.token().revision());
      try (ResultSet kept = statement.executeQuery()) {
        kept.next();
        if (!kept.getBoolean(1)) {
          throw new LeaseLostException(
              lease.name(),
              lease.token(),
              Optional.of(LossReason.SESSION_LOST),
              "is not in the transaction's database: it was lost, or it is of another store");
        }
      }
    } catch (SQLException e) {
      if (UNDEFINED_TABLE.equals(e.getSQLState())) {
        throw new IllegalStateException(
            "the transaction's database has no tables of Tenure: the lease on '"
                + lease.name()
                + "' is of another database or store",
            e);
      }
      throw e;
    }
  }
}
