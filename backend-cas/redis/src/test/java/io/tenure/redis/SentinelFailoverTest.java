package io.tenure.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.testkit.server.Isolation;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Servers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NeedsStore("redis")
@Tag("release")
class SentinelFailoverTest {
  @Test
  void twentyFailoversUnderLoadNeverGiveTwoHolders() throws InterruptedException {
    Servers.redis().fetch();

    assertThat(Isolation.run(Failovers.class, "20"))
        .as("the exit code of the program, which has printed its findings")
        .isZero();
  }
}
