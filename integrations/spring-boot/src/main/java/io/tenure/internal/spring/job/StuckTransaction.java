package io.tenure.internal.spring.job;

import io.tenure.CoordinationClient;
import io.tenure.CoordinationEvent;
import io.tenure.Lease;
import io.tenure.Subscription;
import io.tenure.internal.queue.AttemptLease;
import io.tenure.internal.spring.Libraries;
import io.tenure.internal.warning.Causes;
import io.tenure.spi.ClientLog;
import io.tenure.spring.LeaderScheduled;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Aborts the connection of a fenced run that ignores its interrupt. The run's transaction has
 * locked the row of its guard, and would block the next leader's run for as long as it hangs.
 */
final class StuckTransaction implements AutoCloseable {
  private static final ClientLog log = ClientLog.of(LeaderScheduled.class);

  private final Lease lease;
  private final Subscription events;

  /** Keeps a connection from going back to the pool while it is being aborted. */
  private final ReentrantLock lock = new ReentrantLock();

  private final List<Connection> connections = new ArrayList<>();

  /** Begins to watch a run, before its transaction begins. */
  StuckTransaction(CoordinationClient client, Lease lease) {
    this.lease = lease;
    this.events = client.onEvent(this::abortIfStuck);
    if (lease instanceof AttemptLease ofKey && ofKey.key().isPresent()) {
      // The term outlasts a stuck key, and the other keys share its token.
      ofKey.whenStuck(this::abortAll);
    }
  }

  /** Returns work whose connections are watched. It runs after the guard has used them. */
  FencedRun.Body watch(FencedRun.Body body) {
    return new FencedRun.Body() {
      @Override
      public void run() throws Throwable {
        replace(boundConnections());
        try {
          // A run that was reported as stuck before this point would not be reported again.
          lease.ensureHeld(Duration.ZERO);
          body.run();
          // The abort may still be on its way, and MongoDB's transaction has no connection to
          // abort.
          AttemptLease.refuseIfEnded(lease);
        } finally {
          replace(List.of());
        }
      }

      @Override
      public void reconnect(Runnable action) {
        replace(List.of());
        action.run();
        replace(boundConnections());
      }
    };
  }

  private static List<Connection> boundConnections() {
    if (!Libraries.HAS_JDBC) {
      return List.of();
    }
    return TransactionSynchronizationManager.getResourceMap().values().stream()
        .filter(ConnectionHolder.class::isInstance)
        .map(ConnectionHolder.class::cast)
        .filter(holder -> holder.getConnectionHandle() != null)
        .map(ConnectionHolder::getConnection)
        .toList();
  }

  private void replace(List<Connection> next) {
    lock.lock();
    try {
      connections.clear();
      connections.addAll(next);
    } finally {
      lock.unlock();
    }
  }

  private void abortIfStuck(CoordinationEvent event) {
    if (event instanceof CoordinationEvent.TaskStuck stuck
        && stuck.name().equals(lease.name())
        && stuck.token().equals(lease.token())) {
      abortAll();
    }
  }

  private void abortAll() {
    lock.lock();
    try {
      connections.forEach(this::abort);
      connections.clear();
    } finally {
      lock.unlock();
    }
  }

  private void abort(Connection connection) {
    String key =
        lease instanceof AttemptLease view
            ? view.key().map(it -> "key '" + it + "' of ").orElse("")
            : "";
    try {
      connection.abort(Runnable::run);
      log.warn(
          "{}job '{}': the connection of its stuck run is aborted, so that the next run can begin",
          key,
          lease.name());
    } catch (SQLException | RuntimeException e) {
      log.warn(
          "{}job '{}': the connection of its stuck run cannot be aborted, and may block the next run: {}",
          key,
          lease.name(),
          Causes.describe(e));
    }
  }

  @Override
  public void close() {
    events.close();
  }
}
