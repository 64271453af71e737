package io.tenure.internal.spring.lock;

import io.tenure.spi.Printable;
import io.tenure.spring.WithLock;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Ties the leases of {@link WithLock} to Spring's transactions. The class is loaded only if
 * spring-tx is on the class path.
 */
final class LockTransactions {
  private static final boolean HAS_JDBC =
      ClassUtils.isPresent(
          "org.springframework.jdbc.datasource.ConnectionHolder",
          LockTransactions.class.getClassLoader());

  private LockTransactions() {}

  /** Keeps a lease until a transaction has ended, and stops the commit if the lease is lost. */
  private record Kept(Hold hold) implements TransactionSynchronization {
    @Override
    public void beforeCommit(boolean readOnly) {
      hold.lease.ensureHeld(Duration.ZERO);
    }

    @Override
    public void afterCompletion(int status) {
      hold.release();
    }
  }

  private static boolean isOpen() {
    return TransactionSynchronizationManager.isSynchronizationActive()
        && TransactionSynchronizationManager.isActualTransactionActive();
  }

  /** Returns the leases whose release is deferred until the current transaction ends. */
  static List<Hold> kept() {
    return isOpen()
        ? TransactionSynchronizationManager.getSynchronizations().stream()
            .filter(Kept.class::isInstance)
            .map(kept -> ((Kept) kept).hold())
            .toList()
        : List.of();
  }

  /** Makes the current transaction, if there is one, keep the leases of a call until it ends. */
  static void keep(LockedCall call) {
    if (isOpen()) {
      List<Hold> already = kept();
      call.holds().stream()
          .filter(hold -> !already.contains(hold))
          .forEach(
              hold ->
                  TransactionSynchronizationManager.registerSynchronization(
                      new Kept(hold.retain())));
    }
  }

  /**
   * Throws if a new lock is requested inside a transaction with an isolation level above READ
   * COMMITTED. Such a transaction's snapshot is older than the lock, and so may lack the previous
   * holder's writes.
   */
  static void requireFreshSnapshots(List<String> names) throws SQLException {
    if (isOpen() && isolation() > Connection.TRANSACTION_READ_COMMITTED) {
      throw new IllegalStateException(
          Printable.line(
              "the lock %s is requested inside a transaction above READ COMMITTED, whose snapshot is older than the lock: put @WithLock on the method that begins the transaction"
                  .formatted(names)));
    }
  }

  /**
   * Returns the transaction's isolation level. If none was declared, the connections are asked,
   * because Spring does not know the database's default (REPEATABLE READ in MySQL).
   */
  private static int isolation() throws SQLException {
    Integer declared = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();
    if (declared != null) {
      return declared;
    }
    int highest = Connection.TRANSACTION_NONE;
    if (HAS_JDBC) {
      for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
        if (resource instanceof ConnectionHolder holder && holder.getConnectionHandle() != null) {
          highest = Math.max(highest, holder.getConnection().getTransactionIsolation());
        }
      }
    }
    return highest;
  }

  /** Runs a method in the current transaction, or in a new transaction if none is open. */
  static @Nullable Object inTransaction(BeanFactory beans, LockedCall.Body body) throws Throwable {
    if (isOpen()) {
      return body.run();
    }
    PlatformTransactionManager manager = beans.getBean(PlatformTransactionManager.class);
    TransactionStatus transaction = manager.getTransaction(null);
    Object result;
    try {
      result = body.run();
    } catch (Throwable e) {
      manager.rollback(transaction);
      throw e;
    }
    manager.commit(transaction);
    return result;
  }

  static boolean beginsTransactions(Advisor advisor) {
    return advisor.getAdvice() instanceof TransactionInterceptor;
  }
}
