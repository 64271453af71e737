package io.tenure.benchmarks.locks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StolenTimeTest {
  private int runs;

  @ParameterizedTest
  @CsvSource({"5, 1", "6, 2"})
  void aRunIsRepeatedOnceAboveFivePercent(int percent, int expectedRuns, @TempDir Path folder)
      throws Exception {
    Path file = folder.resolve("stat");
    writeCounters(file, percent);

    int counted =
        new StolenTime(file)
            .measure(
                "test",
                () -> {
                  runs++;
                  writeCounters(file, percent);
                  return runs;
                });

    assertThat(counted).isEqualTo(runs).isEqualTo(expectedRuns);
  }

  @Test
  void aSystemWithoutTheCountersMeasuresOnce(@TempDir Path folder) throws Exception {
    assertThat(new StolenTime(folder.resolve("missing")).<Integer>measure("test", () -> ++runs))
        .isOne();
  }

  private void writeCounters(Path file, int percent) throws IOException {
    Files.writeString(
        file,
        "cpu  "
            + runs * (100 - percent)
            + " 0 0 9000 0 0 0 "
            + runs * percent
            + " "
            + runs * 50
            + " 0\n");
  }
}
