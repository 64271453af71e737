package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.testkit.server.ChildProgram;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompletionTest {
  @ParameterizedTest
  @CsvSource({
    "sta, status",
    "job re, resume reset remove",
    "generation r, raise",
    "job run reports --w, --wait",
    "status --wa, --watch",
    "list --st, --store"
  })
  void bashCompletesCommandsAndOptions(String typed, String expected) throws InterruptedException {
    String script =
        CommandResult.command("completion").out()
            + "COMP_WORDS=(tenure "
            + typed
            + "); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _tenure; echo ${COMPREPLY[*]}";
    try (ChildProgram bash = ChildProgram.start(new ProcessBuilder("bash", "-c", script))) {
      assertThat(bash.line()).isEqualTo(expected);
      assertThat(bash.exitCode()).isZero();
    }
  }
}
