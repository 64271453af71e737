package io.tenure.internal.spring.web;

import java.util.function.Consumer;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/// Takes the services of a cached context out of their elections when its test class has ended, so
/// that the next context on the same store can serve. Spring Boot 3.5 pauses no context. Spring's
/// test framework finds this class in spring.factories.
record ServicesInTests() implements TestExecutionListener {
  @Override
  public void prepareTestInstance(TestContext test) {
    ifLoaded(test, ServiceLifecycle::join);
  }

  @Override
  public void afterTestClass(TestContext test) {
    ifLoaded(test, ServiceLifecycle::holdBack);
  }

  private static void ifLoaded(TestContext test, Consumer<ServiceLifecycle> action) {
    if (test.hasApplicationContext()) {
      test.getApplicationContext().getBeanProvider(ServiceLifecycle.class).ifUnique(action);
    }
  }
}
