package io.tenure.internal.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.spring.LeaderScheduled;
import io.tenure.spring.TenureAutoConfiguration;
import io.tenure.spring.WithLock;
import jakarta.annotation.PostConstruct;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.annotation.Scheduled;

class LockStartupTest {
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(TenureAutoConfiguration.class))
          .withUserConfiguration(WithLockTest.Database.class)
          .withPropertyValues("tenure.store=memory:", "tenure.lease-ttl=5m");

  private static List<String> problems(ApplicationContext context) {
    return context.getBean(CoordinationClient.class).health().problems();
  }

  @Lazy
  static class Reports {
    @WithLock(name = "${lock:reports}", fenced = true)
    public void write() {}
  }

  @Test
  void aLazyBeanGetsItsGuardAtStartupAndStaysLazy() {
    application
        .withUserConfiguration(Reports.class)
        .run(
            context -> {
              assertThat(context.getBeanFactory().containsSingleton("springFencingGuard")).isTrue();
              assertThat(
                      context
                          .getBeanFactory()
                          .containsSingleton(context.getBeanNamesForType(Reports.class)[0]))
                  .isFalse();
            });
  }

  static class Job {
    @LeaderScheduled(name = "reports", cron = "0 0 0 1 1 *", fenced = true)
    void run() {}
  }

  @Test
  void aFencedLockWithTheNameOfAFencedJobGetsAWarning() {
    ApplicationContextRunner both = application.withUserConfiguration(Reports.class, Job.class);
    both.run(
        context ->
            assertThat(problems(context))
                .singleElement()
                .asString()
                .contains("'reports' has the same name", "runNow"));
    both.withPropertyValues("lock=other").run(context -> assertThat(problems(context)).isEmpty());
  }

  static class LikeShedLock {
    @Scheduled(cron = "0 0 2 * * *")
    @WithLock(name = "mails")
    public void send() {}
  }

  @Test
  void aScheduledMethodWithALockGetsAWarning() {
    application
        .withBean(LikeShedLock.class)
        .run(
            context ->
                assertThat(problems(context))
                    .singleElement()
                    .asString()
                    .contains("every replica", "@LeaderScheduled"));
  }

  static class Cache {
    @PostConstruct
    @WithLock(name = "cache")
    public void load() {}
  }

  @Lazy
  static class LazyCache extends Cache {}

  static class OverridingCache extends Cache {
    @Override
    @WithLock(name = "cache")
    public void load() {}
  }

  static class Seeder {
    @WithLock(name = "seed")
    public void afterPropertiesSet() {}
  }

  static class InitializingSeeder extends Seeder implements InitializingBean {}

  static class NamedInitMethod {
    @Bean(initMethod = "afterPropertiesSet")
    Seeder seeder() {
      return new Seeder();
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Cache.class,
        LazyCache.class,
        OverridingCache.class,
        InitializingSeeder.class,
        NamedInitMethod.class
      })
  void aLockedInitMethodGetsAWarningAndTheApplicationStarts(Class<?> bean) {
    application
        .withUserConfiguration(bean)
        .run(
            context ->
                assertThat(problems(context))
                    .singleElement()
                    .asString()
                    .containsAnyOf("load()", "afterPropertiesSet()")
                    .contains("takes no lock", "afterSingletonsInstantiated"));
  }

  /** The form that the warning names for a method that needs its lock only in later calls. */
  static class CacheWithInitMethod {
    @PostConstruct
    void init() {
      load();
    }

    @WithLock(name = "cache")
    public void load() {}
  }

  @ParameterizedTest
  @ValueSource(classes = {CacheWithInitMethod.class, Seeder.class})
  void aLockedMethodThatSpringDoesNotCallGetsNoWarning(Class<?> bean) {
    application.withBean(bean).run(context -> assertThat(problems(context)).isEmpty());
  }

  @Test
  void aMistakeReachesTheClientOfAParentContext() {
    application.run(
        parent ->
            application
                .withParent(parent)
                .withBean(LikeShedLock.class)
                .run(child -> assertThat(problems(parent)).hasSize(1)));
  }
}
