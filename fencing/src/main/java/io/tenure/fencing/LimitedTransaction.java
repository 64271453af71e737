package io.tenure.fencing;

import io.tenure.OutcomeUnknownException;
import io.tenure.internal.fencing.WaitTimeout;
import io.tenure.internal.warning.Causes;
import io.tenure.spi.ClientLog;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One transaction of a {@link GuardedDatabase}, with its idle limit. Closing it rolls back unless
 * it was committed, and returns the connection as it came. Only the caller's thread uses it.
 */
final class LimitedTransaction implements AutoCloseable {
  private static final ClientLog log = ClientLog.of(GuardedDatabase.class);

  /*
   * A session is not idle while the server sends a result to a frozen client, or runs a statement for
   * a client that has died. The second and third settings cover those cases, but not all systems
   * have them. All three end with the transaction, so they are safe behind PgBouncer.
   */
  private static final String POSTGRES_LIMITS =
      """
      SELECT
        set_config('idle_in_transaction_session_timeout', least(millis, nullif(1000 * extract(epoch
          FROM current_setting('idle_in_transaction_session_timeout')::interval), 0)::bigint)::text,
          true),
        CASE WHEN is_linux AND current_setting('tcp_user_timeout', true) = '0'
          THEN set_config('tcp_user_timeout', millis::text, true) END,
        CASE WHEN is_linux AND current_setting('client_connection_check_interval', true) = '0'
          THEN set_config('client_connection_check_interval', '1s', true) END
      FROM (SELECT ?::bigint AS millis, version() LIKE '%linux%' AS is_linux) AS given""";

  /**
   * The SQLStates with which a server refuses a commit: a deferred constraint or trigger, a
   * serialization failure, a deadlock, and PostgreSQL's idle timeout.
   */
  private static final Pattern REFUSALS = Pattern.compile("(22|23|P0)...|40001|40P01|25P03");

  private final Connection tx;
  private final Duration idleLimit;
  private final long begunNanos = System.nanoTime();
  private boolean hadAutoCommit;
  private boolean isLimited;
  private boolean isCommitted;
  private @Nullable WaitTimeout waitTimeout;

  LimitedTransaction(Connection tx, Duration idleLimit) {
    this.tx = tx;
    this.idleLimit = idleLimit;
  }

  /** Begins the transaction, runs the work, and commits. */
  <T extends @Nullable Object, X extends Exception> T call(GuardedDatabase.Call<T, X> work)
      throws SQLException, X {
    try {
      begin();
      T result = work.call(tx);
      commit();
      return result;
    } catch (SQLException e) {
      throw explained(e);
    }
  }

  private void begin() throws SQLException {
    hadAutoCommit = tx.getAutoCommit();
    tx.setAutoCommit(false);
    String product = Sql.product(tx);
    if (product.equals("postgresql")) {
      Sql.query(tx, POSTGRES_LIMITS, List.of(idleLimit.toMillis()), ResultSet::next);
      isLimited = true;
    } else if (Sql.isMySql(product)) {
      waitTimeout = WaitTimeout.lower(tx, idleLimit);
      isLimited = true;
    }
  }

  private void commit() throws SQLException {
    try {
      tx.commit();
      isCommitted = true;
    } catch (SQLException | RuntimeException e) {
      if (e instanceof SQLException answer && isRefusal(answer)) {
        throw e;
      }
      throw new OutcomeUnknownException(
          "the guarded transaction may have been committed, so read its data before you repeat it: "
              + Causes.message(e),
          e);
    }
  }

  private boolean isRefusal(SQLException e) {
    if (e.getSQLState() != null) {
      return REFUSALS.matcher(e.getSQLState()).matches();
    }
    // SQLite has no SQLStates, and its driver also throws if it has committed but cannot begin the
    // next transaction. There is nothing to roll back then.
    try {
      tx.rollback();
      return Sql.product(tx).equals("sqlite");
    } catch (SQLException noTransaction) {
      return false;
    }
  }

  /** The drivers often report only a broken connection, which does not point to the idle limit. */
  private SQLException explained(SQLException e) {
    if (!isLimited || System.nanoTime() - begunNanos < idleLimit.toNanos() || isConnected()) {
      return e;
    }
    String advice =
        "The database ends a guarded transaction that sends no statement for "
            + idleLimit.toSeconds()
            + " s. If that was the cause, do slow work outside the transaction, or raise the limit"
            + " with GuardedDatabase.withIdleLimit";
    return new SQLException(
        Causes.withAdvice(Causes.message(e), advice), e.getSQLState(), e.getErrorCode(), e);
  }

  private boolean isConnected() {
    try {
      return tx.isValid((int) idleLimit.toSeconds());
    } catch (SQLException e) {
      return false;
    }
  }

  @Override
  @SuppressWarnings("try") // The timeout is only closed here.
  public void close() throws SQLException {
    try (tx;
        WaitTimeout restored = waitTimeout) {
      if (!isCommitted) {
        rollBack();
      }
      // This must not follow a failed rollback, because turning autocommit on commits.
      tx.setAutoCommit(hadAutoCommit);
    } catch (SQLException | RuntimeException e) {
      if (!isCommitted) {
        throw e;
      }
      log.warn(
          "a guarded transaction was committed, but its connection could not be restored: {}",
          Causes.message(e));
    }
  }

  private void rollBack() throws SQLException {
    try {
      tx.rollback();
    } catch (SQLException e) {
      // If the work has wrapped its own SQLException, only this one can name the idle limit.
      throw explained(e);
    }
  }
}
