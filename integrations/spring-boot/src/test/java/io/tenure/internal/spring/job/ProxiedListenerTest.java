package io.tenure.internal.spring.job;

import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.LeaderLatch;
import io.tenure.LeadershipListener;
import io.tenure.Lease;
import io.tenure.inmemory.InMemoryBackend;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.beans.BeanUtils;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/// The `elected` of a listener that Spring has wrapped throws.
class ProxiedListenerTest {
  private static final String WATCHES = "implement resigning(), so that the replica resigns";
  private static final String HAS_WORK = "it resigns within a minute";

  private final CoordinationClient client =
      CoordinationClient.builder(InMemoryBackend.create()).leaseTtl(Duration.ofMinutes(10)).build();

  static class Adapter implements LeadershipListener {}

  abstract static class Failing extends Adapter {
    @Override
    public void elected(Lease lease) {
      throw new IllegalStateException("the other service is down");
    }
  }

  static class Notice extends Failing {}

  static class StopsInResigning extends Failing {
    @Override
    public void resigning(Lease lease) {}
  }

  static class StopsInReleased extends Failing {
    @Override
    public void released(Lease lease) {}
  }

  static class InheritsItsStop extends StopsInResigning {}

  static class ExtendsANotice extends Notice {
    @Override
    public void resigning(Lease lease) {}
  }

  @Configuration
  static class LoggingConfiguration extends StopsInReleased {
    @Bean
    String channel() {
      return "operations";
    }
  }

  @AfterEach
  void close() {
    client.close();
  }

  private static Object proxyOfClass(Object listener) {
    ProxyFactory proxies = new ProxyFactory(listener);
    proxies.setProxyTargetClass(true);
    return proxies.getProxy();
  }

  private void assertThatIt(String kind, Object listener) {
    LeaderLatch latch = client.leaderLatch("outbox");
    latch.addListener((LeadershipListener) listener);
    latch.start();
    eventually(
        () -> assertThat(client.health().problems()).anyMatch(problem -> problem.contains(kind)));
  }

  @Test
  void theProxyOfANoticeOnlyWatches() {
    assertThatIt(WATCHES, proxyOfClass(new Notice()));
  }

  @Test
  void soDoesAProxyOfThatProxy() {
    assertThatIt(WATCHES, proxyOfClass(proxyOfClass(new Notice())));
  }

  @ParameterizedTest
  @ValueSource(classes = {StopsInResigning.class, StopsInReleased.class, InheritsItsStop.class})
  void theProxyOfAClassThatMayStopSomethingHasWork(Class<?> type) {
    assertThatIt(HAS_WORK, proxyOfClass(BeanUtils.instantiateClass(type)));
  }

  @Test
  void aSubclassOfTheApplicationIsNoProxy() {
    assertThatIt(HAS_WORK, new ExtendsANotice());
  }

  @Test
  void aProxyOfTheInterfaceHasWork() {
    assertThatIt(HAS_WORK, new ProxyFactory(new Notice()).getProxy());
  }

  @ParameterizedTest
  @ValueSource(classes = {Failing.class, Adapter.class})
  void aProxyThatKnowsOnlyAnAbstractOrEmptyClassHasWork(Class<?> injected) {
    ProxyFactory proxies = new ProxyFactory();
    proxies.setTargetSource(
        new SingletonTargetSource(new StopsInResigning()) {
          @Override
          public Class<?> getTargetClass() {
            return injected;
          }
        });

    assertThatIt(HAS_WORK, proxies.getProxy());
  }

  /// Spring's subclass of a configuration has the name of a proxy, but overrides no callback.
  @Test
  void aConfigurationThatImplementsReleasedOnlyWatches() {
    try (var context = new AnnotationConfigApplicationContext(LoggingConfiguration.class)) {
      assertThatIt(WATCHES, context.getBean(LoggingConfiguration.class));
    }
  }
}
