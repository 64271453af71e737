package io.tenure.internal.recipe.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Work that returns normally after a shutdown has interrupted it. */
class CaughtInterruptTest extends JobFixture {
  @BeforeEach
  void catchInterrupts() {
    work =
        (lease, due) -> {
          try {
            turns.sleep(HOUR);
          } catch (InterruptedException e) {
            // Many jobs only log their exceptions.
          }
        };
  }

  @Test
  void aLeaderThatHasLostItsLeaseSaysThatTheRunMayBeRepeated() {
    replica("one");
    replica("two");
    passUntil(at(1));
    store.endSessionAt(0);
    passUntil(at(2));

    assertThat(starts).containsExactly(NOON, NOON);
    assertThat(log("WARN", "returned normally"))
        .singleElement()
        .asString()
        .contains("may repeat")
        .doesNotContain("not repeated");
  }

  @Test
  void theRunIsMarkedAndNotRepeated() throws Exception {
    CoordinationClient one = replica("one");
    passUntil(at(1));
    one.close();
    replica("two");

    assertThat(starts).containsExactly(NOON);
    assertThat(cell("runs:").orElseThrow())
        .contains("outcome=SUCCEEDED error=java.lang.InterruptedException");
    assertThat(log("WARN", "job 'reports'", "drainWithin")).hasSize(1);
  }

  @Test
  void aRunThatFinishesDuringTheDrainIsAPlainSuccess() throws Exception {
    work = take(Duration.ofSeconds(3));
    CoordinationClient one = replica("one");
    passUntil(NOON.plusSeconds(1));
    one.close();

    assertThat(lastRun().error()).isEmpty();
    assertThat(log("drainWithin")).isEmpty();
  }
}
