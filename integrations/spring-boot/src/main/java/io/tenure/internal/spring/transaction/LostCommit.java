package io.tenure.internal.spring.transaction;

import io.tenure.Lease;
import io.tenure.OutcomeUnknownException;
import io.tenure.internal.queue.ServiceLeases;
import io.tenure.internal.warning.Causes;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/// Tells a service if the commit of a guarded transaction gets no clear answer. Spring does not
/// show a synchronization the exception, so each kind of transaction needs other evidence. Only the
/// transaction's thread uses it.
public final class LostCommit implements TransactionSynchronization {
  private final Lease lease;

  /// Tells by Spring's status whether a failed commit may have been applied.
  private final IntPredicate isUnclear;

  private boolean hasBegunCommit;

  private LostCommit(Lease lease, IntPredicate isUnclear) {
    this.lease = lease;
    this.isUnclear = isUnclear;
  }

  /// Watches the current transaction of MongoDB or JTA, whose manager reports an unknown outcome.
  public static void watch(Lease lease) {
    if (ServiceLeases.areCommitsWatched(lease)) {
      register(lease, status -> status == STATUS_UNKNOWN);
    }
  }

  /// Watches the current local transaction. Spring's status says nothing there: with JDBC, a
  /// refused commit is unknown, and with JPA, one that was cut off counts as rolled back.
  static void watch(Lease lease, Connection tx) {
    if (ServiceLeases.areCommitsWatched(lease)) {
      Connection physical = physical(tx);
      register(lease, _ -> isClosed(physical));
    }
  }

  private static void register(Lease lease, IntPredicate isUnclear) {
    if (TransactionSynchronizationManager.isSynchronizationActive()) {
      TransactionSynchronizationManager.registerSynchronization(new LostCommit(lease, isUnclear));
    }
  }

  /// Runs the commit of the current transaction. Its exception is evidence too, because a driver
  /// that fails over connects again by itself, so that its connection does not look closed.
  static void around(Runnable commit) {
    List<Lease> leases = watchedLeases();
    try {
      commit.run();
    } catch (RuntimeException e) {
      if (Causes.chain(e).stream().anyMatch(LostCommit::isLostConnection)) {
        var outcome = new OutcomeUnknownException("a guarded commit has lost its connection", e);
        leases.forEach(lease -> ServiceLeases.commitLost(lease, outcome));
      }
      throw e;
    }
  }

  private static List<Lease> watchedLeases() {
    return TransactionSynchronizationManager.isSynchronizationActive()
        ? TransactionSynchronizationManager.getSynchronizations().stream()
            .filter(LostCommit.class::isInstance)
            .map(each -> ((LostCommit) each).lease)
            .toList()
        : List.of();
  }

  private static boolean isLostConnection(Throwable cause) {
    return cause instanceof SQLTransientConnectionException
        || (cause instanceof SQLException sql
            && String.valueOf(sql.getSQLState()).startsWith("08"));
  }

  /// Hibernate may close the view of a pool after any failed commit.
  private static Connection physical(Connection tx) {
    try {
      return Objects.requireNonNullElse(tx.unwrap(Connection.class), tx);
    } catch (SQLException | UnsupportedOperationException _) {
      return tx;
    }
  }

  private static boolean isClosed(Connection physical) {
    try {
      return physical.isClosed();
    } catch (SQLException _) {
      return true;
    }
  }

  @Override
  public void beforeCommit(boolean readOnly) {
    hasBegunCommit = true;
  }

  @Override
  public void afterCompletion(int status) {
    if (hasBegunCommit && status != STATUS_COMMITTED && isUnclear.test(status)) {
      ServiceLeases.commitLost(
          lease, new OutcomeUnknownException("a guarded commit got no clear answer"));
    }
  }
}
