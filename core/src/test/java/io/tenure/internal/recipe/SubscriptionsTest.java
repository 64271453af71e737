package io.tenure.internal.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.JobEvent;
import io.tenure.Subscription;
import io.tenure.internal.queue.Script;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SubscriptionsTest {
  private final Script script = new Script();
  private final StandardClient client = new StandardClient(script.context);

  @Test
  void closingOneSubscriptionEndsOnlyItsEvents() {
    List<Object> heard = new ArrayList<>();
    JobEvent event = new JobEvent.RecordsLost("reports", true);
    Subscription jobs = client.onJobEvent(heard::add);
    client.onCrashEvent(heard::add).close();
    client.onKeptOut(heard::add).close();

    script.context.events.emit(event);
    script.context.events.emitKeptOut("reports");
    script.callUsers();
    jobs.close();
    script.context.events.emit(event);
    script.callUsers();

    assertThat(heard).containsExactly(event);
  }
}
