package io.tenure.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/** A source of connections. */
interface Connector {
  /**
   * Opens a connection, or borrows it from a pool.
   *
   * @param timeout how long connecting may take. A pool uses its own timeout instead
   */
  Connection open(Duration timeout) throws SQLException;

  /**
   * Returns whether the connections belong to the application's pool, and so are returned after
   * each request.
   */
  boolean isLent();
}
