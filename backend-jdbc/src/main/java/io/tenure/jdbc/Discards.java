package io.tenure.jdbc;

import io.tenure.spi.ClientLog;
import io.tenure.spi.Ticker;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;

/**
 * Makes a pool replace the connections that lead to a read-only server, which it would otherwise
 * lend until they retire. The rate is limited, because the replacements may lead there too. All
 * clients of a backend share one instance. Thread-safe.
 */
final class Discards {
  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Ticker ticker;
  private long lastNanos;

  Discards(Ticker ticker) {
    this.ticker = ticker;
    this.lastNanos = ticker.read() - INTERVAL_NANOS;
  }

  /** Breaks a connection, unless another one has just been broken. The caller still closes it. */
  void discard(Connection connection) {
    if (!isDue()) {
      return;
    }
    try {
      connection.abort(Runnable::run);
      // A pool learns only from a failed statement that it must not lend the connection again.
      Sql.of("SELECT 1").queryText(connection);
    } catch (SQLException | RuntimeException e) {
      ClientLog.of(JdbcBackend.class).debug("a connection to a read-only server is discarded", e);
    }
  }

  private synchronized boolean isDue() {
    long nowNanos = ticker.read();
    if (nowNanos - lastNanos < INTERVAL_NANOS) {
      return false;
    }
    lastNanos = nowNanos;
    return true;
  }
}
