package io.tenure.internal.spring.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.LeaderLatch;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.internal.spring.SetupFailureAnalyzer;
import io.tenure.spring.LeaderScheduled;
import io.tenure.spring.TenureAutoConfiguration;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** What {@link LeaderScheduled} does with its attributes. */
class ScheduledMethodTest {
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(TenureAutoConfiguration.class))
          .withPropertyValues("tenure.store=memory:");

  static class LongJob {
    @LeaderScheduled(name = "long", every = "1h", drainWithin = "${long.drain}")
    void run() {}
  }

  @Test
  void aJobHasItsOwnDrainTime() {
    CoordinationClient client = CoordinationClient.create(InMemoryBackend.create());
    List<Object> drainTimes = new ArrayList<>();
    InvocationHandler ofLatch =
        (proxy, method, arguments) -> {
          drainTimes.add(arguments[0]);
          return method.invoke(client.leaderLatch("long"), arguments);
        };
    InvocationHandler ofClient =
        (proxy, method, arguments) ->
            method.getName().equals("leaderLatch")
                ? proxy(LeaderLatch.class, ofLatch)
                : method.invoke(client, arguments);
    application
        .withBean(CoordinationClient.class, () -> proxy(CoordinationClient.class, ofClient))
        .withPropertyValues("long.drain=10m")
        .withBean(LongJob.class)
        .run(context -> assertThat(drainTimes).containsExactly(Duration.ofMinutes(10)));
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @Test
  void anImpossibleDrainTimeFailsTheStart() {
    application
        .withPropertyValues("long.drain=-1s")
        .withBean(LongJob.class)
        .run(
            context ->
                assertThat(
                        new SetupFailureAnalyzer()
                            .analyze(context.getStartupFailure())
                            .getDescription())
                    .startsWith("@LeaderScheduled on ")
                    .contains("a drain time must not be negative"));
  }

  static class DisabledJob {
    @LeaderScheduled(name = "disabled", cron = "${disabled.cron}")
    void run() {}
  }

  @Test
  void aDashDisablesAJobAsInSpring() {
    application
        .withPropertyValues("disabled.cron=-")
        .withBean(DisabledJob.class)
        .run(context -> assertThat(context.getBean(CoordinationClient.class).latches()).isEmpty());
  }
}
