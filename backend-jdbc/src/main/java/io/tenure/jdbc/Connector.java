package io.tenure.jdbc;

import io.tenure.internal.support.Causes;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;

/** Opens connections to an address. Of several hosts, it picks the primary. Thread-safe. */
final class Connector {
  /** A former primary may be unreachable for days, and must not hold up every check. */
  private static final Duration EARLIER_HOST_TIMEOUT = Duration.ofSeconds(1);

  private final JdbcAddress address;
  private final Optional<Login> login;
  private final boolean createsFile;
  private volatile int lastPrimary;

  record Login(String user, Supplier<char[]> password) {}

  Connector(JdbcAddress address, Optional<Login> login, boolean createsFile) {
    this.address = address;
    this.login = login;
    this.createsFile = createsFile;
  }

  Connection open(Duration timeout) throws SQLException {
    List<String> urls = address.urls();
    if (address.product() == Product.SQLITE && !createsFile) {
      return Sqlite.openExisting(address, timeout);
    }
    if (urls.size() == 1) {
      return open(urls.get(0), timeout);
    }
    List<String> reasons = new ArrayList<>();
    SQLException refusal = null;
    int first = lastPrimary;
    for (int i = 0; i < urls.size(); i++) {
      int host = (first + i) % urls.size();
      try {
        Connection connection = openWritable(urls.get(host), timeout);
        lastPrimary = host;
        return connection;
      } catch (SQLException e) {
        if (Connections.isRefusedLogin(e)) {
          refusal = e;
        }
        reasons.add(urls.get(host) + ": " + Causes.message(e));
      }
    }
    if (refusal != null) {
      throw refusal;
    }
    throw new SQLException("no host is a primary (" + String.join("; ", reasons) + ")");
  }

  /** Unlike {@link #open}, prefers a writable host that is listed before the last primary. */
  Connection openAsNewClient(Duration timeout) throws SQLException {
    for (int host = 0; host < lastPrimary; host++) {
      try {
        Connection connection = openWritable(address.urls().get(host), EARLIER_HOST_TIMEOUT);
        lastPrimary = host;
        return connection;
      } catch (SQLException e) {
        // As expected, this host is still no primary.
      }
    }
    return open(timeout);
  }

  private Connection openWritable(String url, Duration timeout) throws SQLException {
    Connection connection = open(url, timeout);
    try {
      if (MySqlServer.isReadOnly(connection)) {
        throw new SQLException("the server is read-only");
      }
      return connection;
    } catch (SQLException | RuntimeException e) {
      Connections.closeQuietly(connection);
      throw e;
    }
  }

  private Connection open(String url, Duration timeout) throws SQLException {
    int millis = Connections.millis(timeout);
    Connection connection = address.driver().connect(url, properties(millis));
    try {
      connection.setNetworkTimeout(Runnable::run, millis);
      connection.setAutoCommit(true);
      if (address.product() == Product.SQLITE) {
        Sqlite.configure(connection, url, timeout);
      } else {
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
      }
      return connection;
    } catch (SQLException | RuntimeException e) {
      Connections.closeQuietly(connection);
      throw e;
    }
  }

  List<String> problems() {
    return address.problems();
  }

  private Properties properties(int timeoutMillis) {
    Properties properties = address.properties();
    if (address.product().isServer()) {
      properties.putIfAbsent("connectTimeout", Integer.toString(timeoutMillis));
      properties.putIfAbsent("socketTimeout", Integer.toString(timeoutMillis));
    }
    login.ifPresent(
        given -> {
          properties.setProperty("user", given.user());
          properties.setProperty("password", new String(given.password().get()));
        });
    return properties;
  }
}
