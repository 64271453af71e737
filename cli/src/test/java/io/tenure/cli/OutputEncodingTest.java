package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.testkit.server.ChildProgram;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class OutputEncodingTest {
  @TempDir Path directory;

  private int run(String... command) throws InterruptedException {
    List<String> words = new ArrayList<>(List.of(command));
    words.addAll(List.of("--namespace", "\\0303\\0274"));
    Map<String, String> environment =
        Map.of("LC_ALL", "C", "TENURE_STORE", "sqlite:" + directory.resolve("tenure.db"));
    try (ChildProgram process = CommandProcess.start(directory, environment, words)) {
      return process.exitCode();
    }
  }

  @Test
  void answersAndErrorsAreInUtf8WithoutALocale() throws Exception {
    assertThat(run("generation", "raise")).isEqualTo(TenureCommand.DONE);
    assertThat(CommandProcess.out(directory)).contains("namespace '\u00fc'");

    assertThat(run("job", "pause", "missing")).isEqualTo(TenureCommand.NOT_DONE);
    assertThat(CommandProcess.err(directory)).contains("namespace '\u00fc'");
  }
}
