package io.tenure.internal.fencing;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The settings with which PostgreSQL, MySQL and MariaDB end one transaction if its client goes
 * silent. Close it after the transaction. Only the connection's thread uses it.
 */
public final class IdleLimit implements AutoCloseable {
  public static final Duration DEFAULT = Duration.ofSeconds(15);

  /** PostgreSQL keeps the limit as an int of milliseconds. */
  private static final Duration MAX = Duration.ofDays(24);

  /*
   * A session is not idle while the server sends a result to a frozen client, waits for the rest of
   * a batch from a host that is gone, or runs a statement for a client that has died. The further
   * settings cover those cases, but not all systems have them. All settings end with the
   * transaction, so they are safe behind PgBouncer. A keepalive that is not set reads as the
   * kernel's value.
   */
  private static final String POSTGRES_SETTINGS =
      """
      SELECT
        set_config('idle_in_transaction_session_timeout', least(millis, nullif(1000 * extract(epoch
          FROM current_setting('idle_in_transaction_session_timeout')::interval), 0)::bigint)::text,
          true),
        CASE WHEN is_linux AND current_setting('tcp_user_timeout', true) = '0'
          THEN set_config('tcp_user_timeout', millis::text, true) END,
        CASE WHEN is_linux AND current_setting('tcp_keepalives_idle', true)::int > probe_seconds
          THEN set_config('tcp_keepalives_idle', probe_seconds::text, true) END,
        CASE WHEN is_linux AND current_setting('tcp_keepalives_interval', true)::int > probe_seconds
          THEN set_config('tcp_keepalives_interval', probe_seconds::text, true) END,
        CASE WHEN is_linux AND current_setting('client_connection_check_interval', true) = '0'
          THEN set_config('client_connection_check_interval', '1s', true) END
      FROM (SELECT ?::bigint AS millis, ?::bigint AS probe_seconds,
        version() LIKE '%linux%' AS is_linux) AS given\
      """;

  private final Connection tx;
  private final Dialect dialect;
  private final Duration limit;
  private final long begunNanos = System.nanoTime();
  private @Nullable WaitTimeout waitTimeout;
  private boolean isSet;

  /** Prepares a limit without setting it. */
  public IdleLimit(Connection tx, Duration limit) throws SQLException {
    this.tx = tx;
    this.dialect = Dialect.of(tx);
    this.limit = limit;
  }

  /** Tells whether a limit lies between one second and 24 days. */
  public static boolean isAllowed(Duration limit) {
    return limit.toSeconds() >= 1 && limit.compareTo(MAX) <= 0;
  }

  /**
   * Sets the limit, unless the database has a shorter one or supports none. Call it again after a
   * rollback, with which PostgreSQL undoes its settings.
   */
  public void set() throws SQLException {
    if (dialect == Dialect.POSTGRESQL) {
      try (PreparedStatement settings = tx.prepareStatement(dialect.toPrimary(POSTGRES_SETTINGS))) {
        settings.setLong(1, limit.toMillis());
        settings.setLong(2, Math.max(1, limit.toSeconds() / 3));
        settings.execute();
      }
      isSet = true;
    } else if (dialect == Dialect.MYSQL && !isSet) {
      waitTimeout = WaitTimeout.lower(tx, limit);
      isSet = true;
    }
  }

  /**
   * Returns advice if this limit may have ended the transaction, because the drivers often report
   * only a broken connection. This may take a round trip.
   *
   * @param setting what the user can raise the limit with
   */
  public Optional<String> adviceIfExceeded(String setting) {
    return isSet ? adviceIfExceeded(limit, setting) : Optional.empty();
  }

  /** Like {@link #adviceIfExceeded(String)}, for a limit that another statement has set. */
  public Optional<String> adviceIfExceeded(Duration inForce, String setting) {
    if (System.nanoTime() - begunNanos < inForce.toNanos() || isConnected(inForce)) {
      return Optional.empty();
    }
    return Optional.of(
        "The database ends a guarded transaction that sends no statement for "
            + inForce.toSeconds()
            + " s. If that was the cause, do slow work outside the transaction, or raise the limit"
            + " with "
            + setting);
  }

  private boolean isConnected(Duration timeout) {
    try {
      return tx.isValid((int) Math.max(1, timeout.toSeconds()));
    } catch (SQLException e) {
      return false;
    }
  }

  /** Restores the setting of MySQL and MariaDB, which outlives the transaction. */
  @Override
  public void close() throws SQLException {
    if (waitTimeout != null) {
      waitTimeout.close();
    }
  }
}
