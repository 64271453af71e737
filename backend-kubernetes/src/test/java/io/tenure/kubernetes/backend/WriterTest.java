package io.tenure.kubernetes.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriterTest {
  @ParameterizedTest
  @CsvSource({"1, 0", "2, 20", "3, 40", "7, 640", "100, 640"})
  void thePauseDoublesFromTheSecondConflictOn(int conflicts, long pauseMillis) {
    assertThat(longestPause(conflicts, Duration.ofMillis(10), Duration.ofSeconds(5)))
        .hasMillis(pauseMillis);
  }

  @ParameterizedTest
  @CsvSource({"PT0.35S, PT5S, PT1S", "PT4S, PT5S, PT1S", "PT0.35S, PT1S, PT0.2S"})
  void oneSlowWriteDoesNotMakeTheClientSleepPastItsTimeout(
      Duration write, Duration requestTimeout, Duration pause) {
    assertThat(longestPause(6, write, requestTimeout)).isEqualTo(pause);
  }

  private static Duration longestPause(int conflicts, Duration write, Duration requestTimeout) {
    return Duration.ofNanos(Writer.pauseNanos(conflicts, write.toNanos(), requestTimeout, 1));
  }
}
