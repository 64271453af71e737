package io.tenure.jdbc;

import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * The connections that a client opens itself, at most one for each of the backend's two threads.
 */
final class OwnConnections implements Connections {
  private final Connector connector;
  private final Duration timeout;
  private final Deque<Connection> idle = new ConcurrentLinkedDeque<>();
  private volatile boolean closed;

  OwnConnections(Connector connector, Duration timeout) {
    this.connector = connector;
    this.timeout = timeout;
  }

  @Override
  public <T> T use(Work<T> work) throws SQLException {
    Connection connection = take();
    boolean succeeded = false;
    try {
      T result = work.on(connection);
      succeeded = true;
      return result;
    } finally {
      if (succeeded) {
        idle.push(connection);
      } else {
        Connections.closeQuietly(connection);
      }
      // After a failure, close the idle connection too, because whatever broke this connection has
      // probably broken both. After close(), no connection may stay open either.
      if (!succeeded || closed) {
        closeIdle();
      }
    }
  }

  private Connection take() {
    if (closed) {
      throw new StoreException(Outcome.NOT_DONE, "the client is closed");
    }
    Connection connection = idle.poll();
    try {
      return connection != null ? connection : connector.open(timeout);
    } catch (SQLException | RuntimeException e) {
      throw Connections.unavailable("cannot connect to the database", e);
    }
  }

  private void closeIdle() {
    for (Connection connection = idle.poll(); connection != null; connection = idle.poll()) {
      Connections.closeQuietly(connection);
    }
  }

  @Override
  public List<String> problems() {
    return connector.problems();
  }

  @Override
  public void close() {
    closed = true;
    closeIdle();
  }
}
