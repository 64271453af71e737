package io.tenure.kubernetes.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.internal.kubernetes.Json;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SessionLeaseTest {
  private static SessionLease read(long version, Map<String, Object> annotations) {
    return SessionLease.of(
        Map.of("metadata", Map.of("resourceVersion", "" + version, "annotations", annotations)));
  }

  @ParameterizedTest
  @ValueSource(longs = {1_000, 1_770_000_000_000_000_000L, Long.MAX_VALUE - 1})
  void aNoteOfSilenceIsNoRenewal(long version) {
    Map<String, Object> patch = read(version, Map.of()).noteSilence(Duration.ofSeconds(3));
    SessionLease noted =
        read(version + 1, Json.object(Json.object(patch, "metadata"), "annotations"));

    assertThat(noted.renewal()).isEqualTo(version);
    assertThat(noted.silence()).hasSeconds(3);
  }

  @Test
  void aNoteWithAnImpossibleVersionIsIgnored() {
    assertThat(read(7, Map.of(Keys.SILENT, "9223372036854775808 3000")).silence()).isZero();
  }
}
