package io.tenure.cas;

import static io.tenure.cas.Answers.answer;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DataLossReportTest {
  @Test
  void aLossThatAnIdleClientNoticesInTheBackgroundIsReportedOnce() {
    ManualStore store = new ManualStore();
    ManualStore.Client idle = store.client(ManualStore.PLAIN);
    AtomicInteger reports = new AtomicInteger();
    idle.connection.onDataLoss(reports::incrementAndGet);
    answer(idle.connection.get("cell"));
    store.advance(Duration.ofMinutes(1));
    assertThat(reports).hasValue(0);

    store.server++;
    store.advance(Duration.ofMinutes(5));

    assertThat(reports).hasValue(1);
  }
}
