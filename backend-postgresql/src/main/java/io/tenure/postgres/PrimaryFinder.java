package io.tenure.postgres;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Connects to whichever of several hosts accepts writes. This class is thread-safe.
 *
 * <p>The driver can do this too, but it trusts the role that a host announces at login. PgBouncer
 * keeps announcing the role that its server had at first, so the driver would miss a promotion.
 */
final class PrimaryFinder {
  private static final String CANNOT_CONNECT = "08001";

  private final List<String> hosts;

  /** The position of the host that was the primary most recently. */
  private volatile int preferred;

  /** Opens a connection to a single host. */
  interface Opener {
    Connection open(String host) throws SQLException;
  }

  PrimaryFinder(List<String> hosts) {
    this.hosts = hosts;
  }

  Connection open(Opener opener) throws SQLException {
    return open(preferred, opener);
  }

  /** Unlike {@link #open}, prefers a primary that is listed before the most recent one. */
  Connection openAsNewClient(Opener opener) throws SQLException {
    return open(0, opener);
  }

  private Connection open(int first, Opener opener) throws SQLException {
    List<SQLException> failures = new ArrayList<>();
    for (int i = 0; i < hosts.size(); i++) {
      int position = (first + i) % hosts.size();
      try {
        Connection connection =
            requirePrimary(opener.open(hosts.get(position)), hosts.get(position));
        preferred = position;
        return connection;
      } catch (SQLException e) {
        failures.add(e);
      }
    }
    // A specific error, such as a wrong password, is thrown only if all hosts failed with the same
    // SQL state. If the errors differ, the primary may merely be unavailable, so a general
    // connection error is thrown, which is retried.
    throw failures.stream().map(SQLException::getSQLState).distinct().count() == 1
        ? failures.get(0)
        : new SQLException(
            "no host is a primary: "
                + failures.stream().map(SQLException::getMessage).collect(Collectors.joining("; ")),
            CANNOT_CONNECT,
            failures.get(0));
  }

  private static Connection requirePrimary(Connection connection, String host) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet readOnly = statement.executeQuery("SHOW transaction_read_only")) {
      if (readOnly.next() && readOnly.getString(1).equals("off")) {
        return connection;
      }
      throw new SQLException(host + " is a standby, or is read-only", CANNOT_CONNECT);
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }
}
