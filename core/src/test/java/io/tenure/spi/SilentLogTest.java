package io.tenure.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class SilentLogTest {
  @Test
  void anIgnoredBindingIsNamedWithTheWayToPinTheApi() {
    assertThat(advice(SilentLog.API_2, SilentLog.OLD_BINDING))
        .contains("binding for SLF4J 1.7", "slf4j-api:1.7.36!!");
  }

  @Test
  void aMissingProviderIsNamedWithEitherApi() {
    assertThat(advice(SilentLog.API_2)).contains("no SLF4J provider").isEqualTo(advice());
  }

  @Test
  void aDeliberateSilenceGetsNoAdvice() {
    assertThat(advice(SilentLog.OLD_BINDING)).isEmpty();
    assertThat(advice(SilentLog.API_2, SilentLog.PROVIDER, SilentLog.OLD_BINDING)).isEmpty();
  }

  private static String advice(String... resources) {
    return SilentLog.advice(Set.of(resources)::contains).orElse("");
  }
}
