package io.tenure.internal.spring.job;

import io.tenure.Lease;
import io.tenure.internal.spring.Fencing;
import io.tenure.spring.LeaderScheduled;
import java.lang.reflect.Method;
import java.util.Map;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;

/**
 * Runs a {@linkplain LeaderScheduled#fenced() fenced} job in a guarded transaction. The class is
 * loaded only if the application has a fenced job.
 */
final class FencedRun {
  private FencedRun() {}

  /** Rejects a method that cannot run in a transaction. The check creates no beans. */
  static void check(ConfigurableListableBeanFactory beans, Method method) {
    if (method.getReturnType() != void.class) {
      throw new IllegalArgumentException(
          "a fenced job must return void: work that it defers would be outside its transaction");
    }
    Fencing.requireDatabase(beans);
  }

  /** The work of a run. */
  interface Body {
    void run() throws Throwable;
  }

  static void run(BeanFactory beans, Fencing fencing, Lease lease, Body body) throws Throwable {
    Runnable guard = fencing.guard(Map.of(lease.name(), lease));
    PlatformTransactionManager manager = beans.getBean(PlatformTransactionManager.class);
    TransactionStatus transaction = manager.getTransaction(TransactionDefinition.withDefaults());
    try {
      guard.run();
      body.run();
    } catch (Throwable failure) {
      try {
        manager.rollback(transaction);
      } catch (RuntimeException e) {
        // The job's record keeps one exception, and only the first says why the connection ended.
        failure.addSuppressed(e);
      }
      throw failure;
    }
    manager.commit(transaction);
  }
}
