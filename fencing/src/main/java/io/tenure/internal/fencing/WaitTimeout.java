package io.tenure.internal.fencing;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/**
 * A lowered {@code wait_timeout} on a connection to MySQL or MariaDB. The setting outlives the
 * transaction, so closing this object restores it. Only the connection's thread uses it.
 */
public final class WaitTimeout implements AutoCloseable {
  private final Connection connection;
  private final long previousSeconds;

  private WaitTimeout(Connection connection, long previousSeconds) {
    this.connection = connection;
    this.previousSeconds = previousSeconds;
  }

  /** Sets the limit, rounded up to whole seconds, unless the present timeout is shorter. */
  public static WaitTimeout lower(Connection connection, Duration limit) throws SQLException {
    long previous = read(connection);
    long wholeSeconds = Math.min(previous, limit.toSeconds());
    assign(connection, Math.min(previous, wholeSeconds + (limit.toNanosPart() > 0 ? 1 : 0)));
    return new WaitTimeout(connection, previous);
  }

  private static long read(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT @@session.wait_timeout")) {
      row.next();
      return row.getLong(1);
    }
  }

  private static void assign(Connection connection, long seconds) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET SESSION wait_timeout = " + seconds);
    }
  }

  @Override
  public void close() throws SQLException {
    if (!connection.isClosed()) {
      assign(connection, previousSeconds);
    }
  }
}
