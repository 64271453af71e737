package io.tenure.spring;

import static java.util.Objects.requireNonNull;

import io.tenure.Lease;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.function.Consumer;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ReflectionUtils;

/** A run of a {@linkplain LeaderScheduled#fenced() fenced} job. Loaded only if there is one. */
final class FencedRun {
  private FencedRun() {}

  /** Refuses what cannot run in a transaction. Creates no bean. */
  static void check(ConfigurableListableBeanFactory beans, Method method) {
    if (method.getReturnType() != void.class) {
      throw new IllegalArgumentException(
          "a fenced job must return void: work that it defers would be outside its transaction");
    }
    if (BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
                beans, PlatformTransactionManager.class, true, false)
            .length
        == 0) {
      throw new IllegalArgumentException(
          "a fenced job needs a DataSource and its transaction manager");
    }
  }

  static void run(
      ConfigurableListableBeanFactory beans,
      Lease lease,
      Object bean,
      Method method,
      Object[] arguments)
      throws Throwable {
    // That bean is created only if the database is the store.
    Consumer<Lease> guard =
        beans.containsSingleton(DatabaseStore.BEAN)
            ? beans.getBean(SpringLeaseGuard.class)::require
            : beans.getBean(SpringFencingGuard.class)::admit;
    try {
      new TransactionTemplate(beans.getBean(PlatformTransactionManager.class))
          .executeWithoutResult(
              status -> {
                guard.accept(lease);
                try {
                  JobCall.run(bean, method, arguments);
                } catch (Throwable e) {
                  ReflectionUtils.rethrowRuntimeException(e);
                }
              });
    } catch (UndeclaredThrowableException e) {
      throw requireNonNull(e.getCause());
    }
  }
}
