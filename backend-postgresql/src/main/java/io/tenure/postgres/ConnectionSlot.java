package io.tenure.postgres;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Holds the current connection of one worker thread, if any. Only that thread uses the slot. */
final class ConnectionSlot {
  private final AbandonedBackends.Quota quota;
  private final AbandonedBackends.Opener opener;
  private @Nullable OpenConnection connection;

  ConnectionSlot(AbandonedBackends.Quota quota, AbandonedBackends.Opener opener) {
    this.quota = quota;
    this.opener = opener;
  }

  boolean isEmpty() {
    return connection == null;
  }

  /** Returns the present connection, or opens a new connection. */
  Db open() throws SQLException {
    if (connection == null) {
      connection = quota.open(opener);
    }
    return connection.db();
  }

  void closeIfEndedByServer() {
    if (connection != null && connection.isEndedByServer()) {
      close();
    }
  }

  /** Rolls back after a failed request, and abandons the connection if it is lost. */
  void rollBack() {
    OpenConnection used = connection;
    if (used != null && !used.rollBack()) {
      connection = null;
      quota.abandoned(used);
      used.close();
    }
  }

  void close() {
    OpenConnection used = connection;
    if (used != null) {
      connection = null;
      try {
        used.close();
      } finally {
        quota.closed();
      }
    }
  }
}
