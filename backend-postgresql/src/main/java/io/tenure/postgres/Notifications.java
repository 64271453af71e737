package io.tenure.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/** What the server sends without a request. An instance belongs to the thread that listens. */
final class Notifications {
  /** The name tells an administrator who listens. */
  private static final String LISTENER = "tenure (listens)";

  private static final String NAME = "ApplicationName";

  private volatile @Nullable Connection listening;
  private @Nullable String formerName;

  /** Tells whether {@link #stop} is still to be called. Any thread may ask. */
  boolean isListening() {
    return listening != null;
  }

  /** Begins to listen; false if this connection does so already, and has missed nothing. */
  boolean listen(Connection connection) throws SQLException {
    if (listening == connection) {
      return false;
    }
    formerName = connection.getClientInfo(NAME);
    execute(connection, "LISTEN tenure");
    listening = connection;
    connection.setClientInfo(NAME, LISTENER);
    return true;
  }

  void stop(Connection connection) throws SQLException {
    if (listening == connection) {
      execute(connection, "UNLISTEN tenure");
      connection.setClientInfo(NAME, formerName);
    }
    listening = null;
  }

  /** Returns the texts of those that have come, or come within a positive time. */
  static Set<String> await(Connection connection, int millis) throws SQLException {
    Set<String> news = new HashSet<>();
    for (PGNotification one : connection.unwrap(PGConnection.class).getNotifications(millis)) {
      news.add(one.getParameter());
    }
    return news;
  }

  /**
   * Finds out without a round trip whether the server has ended an idle connection, for example by
   * a restart: its last message is there then. Drops the notifications that have come.
   *
   * @throws SQLException if it has
   */
  static void checkOpen(Connection connection) throws SQLException {
    connection.unwrap(PGConnection.class).getNotifications();
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
