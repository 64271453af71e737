package io.tenure.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class UnknownPropertiesTest {
  @Test
  void aMisspelledPropertyIsListedWithTheNearestKnownOne() {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(TenureAutoConfiguration.class))
        .withSystemProperties("tenure.of-another-tool=1")
        .withPropertyValues(
            "tenure.store=memory:",
            "tenure.leaseTtl=5m",
            "tenure.metadata.zone=a",
            "tenure.endpoint.control-jobs=true",
            "tenure.job.enable=false",
            "tenure.namepsace=billing")
        .run(context ->
            assertThat(context.getBean(CoordinationClient.class).health().problems())
                .containsExactlyInAnyOrder(
                    "the property tenure.job.enable is unknown and has no effect: did you mean tenure.jobs.enabled?",
                    "the property tenure.namepsace is unknown and has no effect: did you mean tenure.namespace?"));
  }
}
