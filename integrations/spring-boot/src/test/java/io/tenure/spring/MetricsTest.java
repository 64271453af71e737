package io.tenure.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class MetricsTest {
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(TenureAutoConfiguration.class))
          .withBean(MeterRegistry.class, SimpleMeterRegistry::new);

  @Test
  void theApplicationsRegistryHasTheMetricsOfTheClient() {
    application
        .withPropertyValues("tenure.store=memory:")
        .run(context ->
            assertThat(context.getBean(MeterRegistry.class).getMeters())
                .extracting(meter -> meter.getId().getName())
                .isNotEmpty()
                .allMatch(name -> name.startsWith("tenure.")));
  }

  @Test
  void theMetricsOfSeveralClientsAreTagged() {
    application
        .withUserConfiguration(AmbiguityTest.TwoClients.class)
        .run(context ->
            assertThat(context.getBean(MeterRegistry.class).get("tenure.leases").gauges())
                .extracting(gauge -> gauge.getId().getTag("client"))
                .containsExactlyInAnyOrder("orders", "billing"));
  }
}
