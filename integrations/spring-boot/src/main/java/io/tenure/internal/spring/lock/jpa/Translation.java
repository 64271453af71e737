package io.tenure.internal.spring.lock.jpa;

import static java.util.Objects.requireNonNullElseGet;

import org.hibernate.Session;
import org.springframework.dao.support.DataAccessUtils;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaDialect;
import org.springframework.orm.jpa.vendor.HibernateJpaDialect;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/// Turns the failures of a refresh's own reads and flushes into Spring's exceptions, as the
/// transaction manager does at a commit, because those are what the application catches.
final class Translation {
  private Translation() {}

  /// @param session one that is bound to this thread
  static void run(Session session, Runnable statements) {
    try {
      statements.run();
    } catch (RuntimeException e) {
      throw DataAccessUtils.translateIfNecessary(e, dialectOf(session));
    }
  }

  /// Only Spring's proxy of the factory knows the dialect, and the session is bound under it.
  private static JpaDialect dialectOf(Session session) {
    for (var bound : TransactionSynchronizationManager.getResourceMap().entrySet()) {
      if (bound.getKey() instanceof EntityManagerFactoryInfo factory
          && bound.getValue() instanceof EntityManagerHolder holder
          && holder.getEntityManager().isOpen()
          && holder.getEntityManager().getDelegate() == session) {
        return requireNonNullElseGet(factory.getJpaDialect(), HibernateJpaDialect::new);
      }
    }
    return new HibernateJpaDialect();
  }
}
