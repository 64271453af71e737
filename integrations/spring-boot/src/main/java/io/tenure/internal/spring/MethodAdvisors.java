package io.tenure.internal.spring;

import java.lang.reflect.Method;
import java.util.function.Predicate;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;

/** Applies an interceptor to chosen methods of a proxy. */
public final class MethodAdvisors {
  private MethodAdvisors() {}

  public static Advisor of(Predicate<Method> applies, MethodInterceptor interceptor) {
    return new DefaultPointcutAdvisor(
        new StaticMethodMatcherPointcut() {
          @Override
          public boolean matches(Method method, Class<?> targetClass) {
            return applies.test(method);
          }
        },
        interceptor);
  }
}
