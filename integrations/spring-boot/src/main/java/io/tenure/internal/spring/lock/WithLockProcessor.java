package io.tenure.internal.spring.lock;

import static java.util.Objects.requireNonNull;

import io.tenure.CoordinationClient;
import io.tenure.internal.spring.AnnotatedMethods;
import io.tenure.internal.spring.Fencing;
import io.tenure.internal.spring.SetupException;
import io.tenure.spring.LockNotAcquiredException;
import io.tenure.spring.WithLock;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.Ordered;
import org.springframework.util.ClassUtils;

/**
 * Validates the methods with {@link WithLock}, and adds the two {@link LockInterceptors} to their
 * beans. The inner interceptor must run inside the method's transaction. No order value can achieve
 * that, because Spring's transaction advisor already has the lowest precedence, so this class edits
 * the proxy's list of advisors directly.
 */
public final class WithLockProcessor implements BeanPostProcessor, Ordered {
  private final ConfigurableListableBeanFactory beans;
  private final LockInterceptors interceptors;
  private final Consumer<String> warnings;

  /**
   * Creates the processor. {@code timeouts} is the exception's constructor, which is not public.
   */
  public WithLockProcessor(
      ConfigurableListableBeanFactory beans,
      Supplier<CoordinationClient> client,
      Fencing fencing,
      BiFunction<List<String>, Duration, LockNotAcquiredException> timeouts,
      Consumer<String> warnings) {
    this.beans = beans;
    this.interceptors = new LockInterceptors(beans, client, fencing, timeouts);
    this.warnings = warnings;
  }

  /**
   * Runs this processor after Spring has created the bean's proxy, and before the processor for
   * {@code @Async}. The advice for {@code @Async} has to be outermost, so that the lock is taken on
   * the thread that runs the method.
   */
  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE - 100;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    if (bean instanceof AopInfrastructureBean) {
      return bean;
    }
    Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
    Map<Method, LockedMethod> methods = new HashMap<>();
    AnnotatedMethods.of(type, WithLock.class)
        .forEach((method, annotation) -> methods.put(method, check(bean, method, annotation)));
    if (methods.isEmpty()) {
      return bean;
    }
    Function<Method, @Nullable LockedMethod> find =
        method -> methods.get(AopUtils.getMostSpecificMethod(method, type));
    Advisor outer =
        advisor(
            find,
            invocation ->
                interceptors.outer(requireNonNull(find.apply(invocation.getMethod())), invocation));
    Advisor inner = advisor(find, interceptors::inner);
    if (bean instanceof Advised proxy) {
      proxy.addAdvisor(beforeTransaction(proxy.getAdvisors()), outer);
      proxy.addAdvisor(inner);
      return bean;
    }
    ProxyFactory factory = new ProxyFactory(bean);
    factory.setProxyTargetClass(true);
    factory.addAdvisors(outer, inner);
    return factory.getProxy(beans.getBeanClassLoader());
  }

  private LockedMethod check(Object bean, Method method, WithLock annotation) {
    String where = "@WithLock on " + method + ": ";
    try {
      LockedMethod locked =
          LockedMethod.of(
              method,
              annotation,
              text -> String.valueOf(beans.resolveEmbeddedValue(text)),
              warning -> warnings.accept(where + warning));
      if (Modifier.isFinal(bean.getClass().getModifiers()) && !(bean instanceof Advised)) {
        throw new IllegalArgumentException("a final class cannot have a proxy");
      }
      AopUtils.selectInvocableMethod(method, bean.getClass());
      if (locked.fenced()) {
        Fencing.requireDatabase(beans);
      }
      return locked;
    } catch (RuntimeException e) {
      throw new SetupException(where + e.getMessage(), e);
    }
  }

  private static int beforeTransaction(Advisor[] advisors) {
    return IntStream.range(0, advisors.length)
        .filter(
            i ->
                LockInterceptors.HAS_TRANSACTIONS
                    && LockTransactions.beginsTransactions(advisors[i]))
        .findFirst()
        .orElse(advisors.length);
  }

  private static Advisor advisor(
      Function<Method, @Nullable LockedMethod> find, MethodInterceptor interceptor) {
    return new DefaultPointcutAdvisor(
        new StaticMethodMatcherPointcut() {
          @Override
          public boolean matches(Method method, Class<?> targetClass) {
            return find.apply(method) != null;
          }
        },
        interceptor);
  }
}
