package io.tenure.internal.recipe.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.LeaderLatch;
import io.tenure.LeadershipListener;
import io.tenure.Lease;
import io.tenure.LossReason;
import io.tenure.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A listener is still in `elected` when its term ends. The TTL is ten minutes, and the drain time
/// one minute.
class OverdueStartTest extends TaskFixture {
  private final CoordinationClient client =
      client(builder("one").executor(call -> turns.newThread(call).start()));
  private final List<String> log = new ArrayList<>();
  private LeaderLatch latch = client.leaderLatch("outbox").drainWithin(MINUTE);
  private Duration start = DAY;
  private Duration cleanUp = Duration.ZERO;

  private final LeadershipListener listener =
      new LeadershipListener() {
        @Override
        public void elected(Lease lease) {
          try {
            turns.sleep(start);
            note("started");
          } catch (InterruptedException _) {
            note("interrupted");
            turns.hang(cleanUp);
            Thread.currentThread().interrupt();
          }
        }

        @Override
        public void resigning(Lease lease) {
          note("resigning");
        }

        @Override
        public void released(Lease lease) {
          note("released");
        }

        @Override
        public void lost(Lease lease, LossReason reason) {
          note("lost");
        }
      };

  private void note(String what) {
    String flag = Thread.currentThread().isInterrupted() ? " with an interrupt" : "";
    log.add(what + " at " + millis() / MINUTE.toMillis() + flag);
  }

  private Subscription lead() {
    Subscription subscription = latch.addListener(listener);
    latch.start();
    turns.settle();
    return subscription;
  }

  private LeaderLatch standby() {
    return client("two").leaderLatch("outbox").start();
  }

  private void passMinutes(int minutes) {
    turns.pass(MINUTE.multipliedBy(minutes));
  }

  @Test
  void aHandoverInterruptsItWhenTheStandbyIsElected() {
    lead();
    LeaderLatch standby = standby();
    passMinutes(30);

    latch.resignAsync();
    turns.pass(MINUTE.multipliedBy(2).minusMillis(1));
    assertThat(log).isEmpty();
    assertThat(standby.isLeader()).isFalse();
    turns.pass(Duration.ofMillis(1));

    assertThat(log).containsExactly("interrupted at 32", "resigning at 32", "lost at 32");
    assertThat(standby.isLeader()).isTrue();
  }

  @Test
  void itMayFinishInTheSecondDrain() {
    start = MINUTE.multipliedBy(31).plusSeconds(59);
    lead();
    standby();
    passMinutes(30);

    latch.resignAsync();
    passMinutes(30);

    assertThat(log).containsExactly("started at 31", "resigning at 31", "lost at 31");
  }

  @Test
  void aLossInTheSecondDrainEndsThatWait() {
    latch = latch.drainWithin(MINUTE.multipliedBy(5));
    lead();
    standby();
    passMinutes(30);
    latch.resignAsync();
    passMinutes(6);

    store.endSessionAt(0);
    passMinutes(30);

    assertThat(log).startsWith("interrupted at 36");
  }

  @Test
  void aLossInterruptsItAtOnceAndThatIsAProblemUntilItReturns() {
    cleanUp = MINUTE;
    lead();
    standby();
    passMinutes(30);

    store.endSessionAt(0);
    assertThat(problems(client)).singleElement().asString().contains("was still in elected()");
    passMinutes(1);

    assertThat(log).containsExactly("interrupted at 30", "lost at 31");
    assertThat(problems(client)).isEmpty();
  }

  @Test
  void itGetsATtlEvenWithoutADrainTime() {
    latch = latch.drainWithin(Duration.ZERO);
    lead();
    standby();

    latch.resignAsync();
    passMinutes(30);

    assertThat(log).containsExactly("interrupted at 10", "resigning at 10", "released at 10");
  }

  @Test
  void itGetsTheDrainTimeIfThatIsLonger() {
    latch = latch.drainWithin(MINUTE.multipliedBy(15));
    lead();
    standby();

    store.endSessionAt(0);
    passMinutes(30);

    assertThat(log).containsExactly("interrupted at 15", "lost at 15");
  }

  @Test
  void theStartOfTheNextTermMayTakeAsLongAsThatTermLasts() {
    lead();
    passMinutes(30);

    store.endSessionAt(0);
    passMinutes(30);
    assertThat(latch.isLeader()).isTrue();
    assertThat(log).containsExactly("interrupted at 30", "lost at 30");
    assertThat(problems(client)).isEmpty();

    store.endSessionAt(0);
    turns.settle();
    assertThat(log).endsWith("interrupted at 60", "lost at 60");
  }

  @Test
  void aLaterTermOfTheSameReplicaDoesNotSpareIt() {
    lead();

    store.endSessionAt(0);
    passMinutes(30);

    assertThat(latch.isLeader()).isTrue();
    assertThat(log).containsExactly("interrupted at 10", "lost at 10");
  }

  @Test
  void aCallThatBeginsAfterItsTermGetsItsOwnTime() {
    lead();
    store.endSessionAt(0);
    passMinutes(1);
    assertThat(latch.isLeader()).isTrue();
    standby();

    store.endSessionAt(0);
    passMinutes(30);

    assertThat(log)
        .containsExactly("interrupted at 10", "lost at 10", "interrupted at 20", "lost at 20");
  }

  @Test
  void aRemovedListenerIsLeftAlone() {
    start = MINUTE.multipliedBy(20);
    Subscription subscription = lead();
    standby();
    store.endSessionAt(0);
    passMinutes(1);

    subscription.close();
    passMinutes(30);

    assertThat(log).containsExactly("started at 20");
  }
}
