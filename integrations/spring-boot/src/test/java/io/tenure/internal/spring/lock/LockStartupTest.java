package io.tenure.internal.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.spring.LeaderScheduled;
import io.tenure.spring.TenureAutoConfiguration;
import io.tenure.spring.WithLock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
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
