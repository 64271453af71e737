package io.tenure.spring;

import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.SingletonTask;
import io.tenure.internal.spring.job.LeaderScheduledTasks;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class ApplicationHealthTest {
  @Test
  void theDetailsNameTheExceptionOfFailingWorkButNotItsMessage() {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(TenureAutoConfiguration.class))
        .withPropertyValues("tenure.store=memory:", "tenure.lease-ttl=5m")
        .run(
            context -> {
              CoordinationClient client = context.getBean(CoordinationClient.class);
              SingletonTask.start(
                  client.leaderLatch("mail"),
                  lease -> {
                    throw new IOException("password=secret", new IOException("token=secret"));
                  });
              ApplicationHealth health =
                  new ApplicationHealth(
                      Map.of("client", client), context.getBean(LeaderScheduledTasks.class));

              eventually(
                  () -> assertThat(health.details().toString()).contains("java.io.IOException"));
              assertThat(health.details().toString()).doesNotContain("secret");
            });
  }
}
