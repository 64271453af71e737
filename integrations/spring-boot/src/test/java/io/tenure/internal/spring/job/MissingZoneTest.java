package io.tenure.internal.spring.job;

import static io.tenure.internal.spring.Refusals.assertBeanRefused;
import static io.tenure.internal.spring.Refusals.assertRefused;
import static io.tenure.internal.spring.Refusals.assertStarts;
import static io.tenure.internal.testkit.Logs.logOf;
import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.CoordinationClient;
import io.tenure.JobStatus;
import io.tenure.Jobs;
import io.tenure.LeaderLatch;
import io.tenure.Schedule;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.internal.queue.InternalClient;
import io.tenure.internal.spring.SetupMistakes;
import io.tenure.spring.LeaderScheduled;
import io.tenure.spring.TenureAutoConfiguration;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TimeZone;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;

/// A job has no zone, and its host is in Shanghai unless the test says otherwise.
class MissingZoneTest {
  private final TimeZone actual = TimeZone.getDefault();
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(TenureAutoConfiguration.class))
          .withPropertyValues("tenure.store=memory:");

  @BeforeEach
  void moveHost() {
    TimeZone.setDefault(TimeZone.getTimeZone("Asia/Shanghai"));
  }

  @AfterEach
  void moveHostBack() {
    TimeZone.setDefault(actual);
  }

  static class Fixed {
    @LeaderScheduled(name = "job", cron = "${cron:0 0 2 * * *}")
    void run() {}
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0 0 2 * * *",
        "0 0 9-17/2 * * *",
        "0 0 2/6 * * *",
        "0 0 * 1 * *",
        "0 0 * */2 * *",
        "0 0 * * JAN *",
        "0 0 * ? * MON",
        "@daily"
      })
  void anHourOrADayIsRefused(String cron) {
    assertRefused(
        application.withBean(Fixed.class).withPropertyValues("cron=" + cron),
        "Fixed.run()",
        "zone = \"Asia/Shanghai\"",
        "zone = \"UTC\"");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0 */5 * * * *",
        "0 0 */6 * * *",
        "0 0 0/6 1/1 * ?",
        "0 0 /6 * * *",
        "@HOURLY",
        "-"
      })
  void anExpressionWithoutAnHourOrADayStarts(String cron) {
    assertStarts(application.withBean(Fixed.class).withPropertyValues("cron=" + cron));
  }

  static class FromText {
    @LeaderScheduled(name = "job", schedules = "tenants")
    void run(String tenant) {}

    Map<String, String> tenants() {
      return Map.of();
    }
  }

  @Test
  void schedulesAsTextAreRefused() {
    assertRefused(application.withBean(FromText.class), "FromText.run(", "it has no zone");
  }

  static class Unambiguous {
    @LeaderScheduled(name = "job", cron = "0 0 2 * * *", zone = "UTC")
    void zoned() {}

    @LeaderScheduled(name = "interval", every = "1d")
    void interval() {}

    @LeaderScheduled(name = "computed", schedules = "schedule")
    void computed() {}

    Schedule schedule() {
      return Schedule.every(Duration.ofDays(1));
    }
  }

  @Test
  void aZoneAnIntervalAndAScheduleObjectStart() {
    assertDueAtTwoInUtc(Unambiguous.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTC", "Etc/UTC", "GMT"})
  void aHostInUtcNeedsNoZone(String host) {
    TimeZone.setDefault(TimeZone.getTimeZone(host));

    assertDueAtTwoInUtc(Fixed.class);
    assertStarts(application.withBean(FromText.class));
  }

  @Test
  void aProcessThatRunsNoJobsNeedsNoZone() {
    ApplicationContextRunner web = application.withPropertyValues("tenure.jobs.enabled=false");

    web.withBean(Fixed.class)
        .run(context -> assertThat(context.getBean(InternalClient.class).isImpaired()).isFalse());
    assertStarts(web.withBean(FromText.class));
    assertRefused(web.withBean(Fixed.class).withPropertyValues("cron=0 2 * * *"), "six fields");
  }

  @Lazy
  static class Rates extends Fixed {}

  @Lazy
  static class RatesAndFees extends Fixed {
    @LeaderScheduled(name = "fees", every = "1d")
    void fees() {}
  }

  @Test
  void aLazyBeanWorksWithoutItsJobAndImpairsTheClient() {
    application
        .withBean(Rates.class)
        .run(context -> {
          CoordinationClient client = context.getBean(CoordinationClient.class);
          assertThat(((InternalClient) client).isImpaired()).isFalse();

          String log = logOf(() -> context.getBean(Rates.class));

          assertThat(log).containsPattern("ERROR .* a job does not run .* it has no zone");
          assertThat(((InternalClient) client).isImpaired()).isTrue();
          assertThat(client.latches()).isEmpty();
          assertThat(context.getBean(LeaderScheduledTasks.class).problems())
              .isEqualTo(client.health().problems())
              .singleElement()
              .asString()
              .contains("Fixed.run()", "zone = \"Asia/Shanghai\"");
        });
  }

  @Test
  void theOtherJobsOfALazyBeanRun() {
    application
        .withBean(RatesAndFees.class)
        .run(context -> {
          context.getBean(RatesAndFees.class);

          CoordinationClient client = context.getBean(CoordinationClient.class);
          eventually(
              () -> assertThat(client.latches()).map(LeaderLatch::name).containsExactly("fees"));
        });
  }

  @Test
  void aClientThatIsCreatedLaterIsImpairedToo() {
    SetupMistakes mistakes = new SetupMistakes();
    mistakes.impair("a job does not run");

    try (CoordinationClient client = CoordinationClient.create(InMemoryBackend.create())) {
      mistakes.listIn(client);

      assertThat(((InternalClient) client).isImpaired()).isTrue();
    }
  }

  record Checkout(Rates rates) {}

  @Test
  void aLazyBeanThatTheStartNeedsIsRefused() {
    assertRefused(application.withBean(Rates.class).withBean(Checkout.class), "it has no zone");
  }

  @Test
  void anotherMistakeOfALazyBeanIsRefused() {
    assertBeanRefused(
        application.withBean(Rates.class).withPropertyValues("cron=0 2 * * *"),
        Rates.class,
        "six fields");
  }

  @Lazy
  @Scope("prototype")
  static class Prototype extends Fixed {}

  @Test
  void aBeanOfAnotherScopeIsRefused() {
    assertBeanRefused(application.withBean(Prototype.class), Prototype.class, "it has no zone");
  }

  /// Spring Cloud initializes a bean again when it has bound new properties to it.
  @ParameterizedTest
  @ValueSource(strings = {"eager", "undefined"})
  void anyOtherObjectThatIsInitializedLaterIsRefused(String name) {
    application
        .withBean("eager", Object.class)
        .run(context ->
            assertThatThrownBy(() -> context.getBeanFactory().initializeBean(new Fixed(), name))
                .hasMessageContaining("it has no zone"));
  }

  private void assertDueAtTwoInUtc(Class<?> bean) {
    application
        .withBean(bean)
        .run(context -> {
          Jobs jobs = context.getBean(CoordinationClient.class).jobs();
          eventually(() ->
              assertThat(jobs.status("job").flatMap(JobStatus::nextDue).map(Instant::toString))
                  .hasValueSatisfying(due -> assertThat(due).endsWith("T02:00:00Z")));
        });
  }
}
