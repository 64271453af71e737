package io.tenure.internal.spring.job;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;

/** A transaction of a fenced run, which begins with the guard. Only the run's thread uses it. */
final class GuardedTransaction {
  private final PlatformTransactionManager manager;
  private final Supplier<TransactionStatus> begin;
  private final Runnable guard;
  private TransactionStatus status;

  /** Why a restart has failed. The transaction is then never committed. */
  private @Nullable RuntimeException failedRestart;

  interface Work {
    void run(GuardedTransaction transaction) throws Throwable;
  }

  private GuardedTransaction(
      PlatformTransactionManager manager, Supplier<TransactionStatus> begin, Runnable guard) {
    this.manager = manager;
    this.begin = begin;
    this.guard = guard;
    this.status = begin.get();
  }

  /** Runs work in a new transaction, and commits unless the guard or the work throws. */
  static void run(
      PlatformTransactionManager manager,
      Supplier<TransactionStatus> begin,
      Runnable guard,
      Work work)
      throws Throwable {
    GuardedTransaction transaction = new GuardedTransaction(manager, begin, guard);
    TransactionStatus finished;
    try {
      guard.run();
      work.run(transaction);
      finished = transaction.status();
    } catch (Throwable failure) {
      transaction.rollBackAfter(failure);
      throw failure;
    }
    manager.commit(finished);
  }

  /** Returns the present transaction, or throws what has made a restart fail. */
  TransactionStatus status() {
    if (failedRestart != null) {
      throw failedRestart;
    }
    return status;
  }

  /**
   * Rolls back, and begins a new guarded transaction. A failure is thrown only by {@link #status},
   * so that it does not hide the exception that has led to the restart.
   */
  void restart() {
    try {
      manager.rollback(status);
      status = begin.get();
      guard.run();
    } catch (RuntimeException e) {
      failedRestart = e;
    }
  }

  /** The job's record keeps one exception, and only the first says why the connection ended. */
  private void rollBackAfter(Throwable failure) {
    if (failedRestart != null && !failedRestart.equals(failure)) {
      failure.addSuppressed(failedRestart);
    }
    try {
      if (!status.isCompleted()) {
        manager.rollback(status);
      }
    } catch (RuntimeException e) {
      failure.addSuppressed(e);
    }
  }
}
