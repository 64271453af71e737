package io.tenure.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.testkit.server.ChildProgram;
import io.tenure.testkit.server.NeedsStore;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NeedsStore("redis")
@Tag("release")
class SentinelFailoverTest {
  @Test
  void twentyFailoversUnderLoadNeverGiveTwoHolders() throws Exception {
    try (ChildProgram program = ChildProgram.start(Failovers.class, List.of("20"))) {
      // The program takes longer than exitCode() waits, and bounds each of its own steps.
      program.handle().onExit().get();
      assertThat(program.exitCode()).as(program.output()).isZero();
      assertThat(program.output()).contains("20 failovers");
    }
  }
}
