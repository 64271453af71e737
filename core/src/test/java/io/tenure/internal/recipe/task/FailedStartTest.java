package io.tenure.internal.recipe.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.LeaderLatch;
import io.tenure.LeadershipListener;
import io.tenure.Lease;
import io.tenure.SingletonTask;
import io.tenure.Subscription;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A listener's `elected` throws.
class FailedStartTest extends TaskFixture {
  private final CoordinationClient client = client("one");
  private final LeaderLatch latch = client.leaderLatch("orders");

  /// The second of each start, since the test began.
  private final List<Long> starts = new ArrayList<>();

  private boolean fails = true;
  private int stops;

  private class Notifier implements LeadershipListener {
    @Override
    public void elected(Lease lease) {
      starts.add(millis() / 1_000);
      if (fails) {
        throw new IllegalStateException("the broker is down");
      }
    }
  }

  private class Component extends Notifier {
    @Override
    public void resigning(Lease lease) {
      stops++;
    }
  }

  @Test
  void aStandbyTakesOverAfterASecond() {
    latch.addListener(new Component() {});
    latch.start();
    LeaderLatch standby = client("two").leaderLatch("orders").start();

    turns.pass(SECOND.minusMillis(1));
    assertThat(problems(client)).singleElement().asString().contains("it resigns");
    turns.pass(Duration.ofMillis(1));

    assertThat(standby.isLeader()).isTrue();
    assertThat(stops).isOne();
    assertThat(problems(client)).isEmpty();
  }

  @Test
  void theTermsDoubleUpToAMinuteAlsoBesideATask() {
    latch.addListener(new Component());
    SingletonTask.start(latch, _ -> turns.sleep(DAY));

    turns.pass(Duration.ofSeconds(190));

    assertThat(starts).containsExactly(0L, 1L, 3L, 7L, 15L, 31L, 63L, 123L, 183L);
  }

  @Test
  void aGoodStartKeepsItsTermAndBeginsTheBackoffAnew() {
    latch.addListener(new Component());
    latch.start();
    turns.pass(Duration.ofSeconds(5));
    fails = false;
    turns.pass(Duration.ofSeconds(95));

    fails = true;
    latch.resignAsync();
    turns.pass(SECOND);

    assertThat(starts).containsExactly(0L, 1L, 3L, 7L, 100L, 101L);
  }

  @Test
  void aFailedStartDoesNotEndALaterTerm() {
    latch.addListener(new Component());
    latch.start();
    turns.settle();

    fails = false;
    latch.resignAsync();
    turns.pass(MINUTE);

    assertThat(starts).hasSize(2);
  }

  @Test
  void aRemovedListenerEndsNoTerm() {
    Subscription listener = latch.addListener(new Component());
    latch.start();
    turns.settle();
    Lease term = latch.lease().orElseThrow();

    listener.close();
    turns.pass(MINUTE);

    assertThat(term.isHeld()).isTrue();
  }

  @Test
  void aListenerThatOnlyWatchesEndsNoTerm() {
    latch.addListener(new Notifier());
    latch.start();

    turns.pass(MINUTE.multipliedBy(2));

    assertThat(starts).hasSize(1);
    assertThat(problems(client)).singleElement().asString().contains("implement resigning()");
  }

  public static final class Missing {}

  /// Reflection cannot list this listener's methods without the class [Missing].
  public static final class Opaque implements LeadershipListener {
    public void use(Missing optional) {}

    @Override
    public void elected(Lease lease) {
      throw new IllegalStateException("the broker is down");
    }
  }

  /// Defines [Opaque] anew, and cannot find [Missing].
  private static final class WithoutMissing extends ClassLoader {
    WithoutMissing() {
      super(Opaque.class.getClassLoader());
    }

    LeadershipListener newOpaque() throws IOException, ReflectiveOperationException {
      try (InputStream file = Opaque.class.getResourceAsStream("FailedStartTest$Opaque.class")) {
        byte[] code = file.readAllBytes();
        return defineClass(Opaque.class.getName(), code, 0, code.length)
            .asSubclass(LeadershipListener.class)
            .getConstructor()
            .newInstance();
      }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.equals(Missing.class.getName())) {
        throw new ClassNotFoundException(name);
      }
      return super.loadClass(name, resolve);
    }
  }

  @Test
  void aListenerWhoseMethodsCannotBeListedCountsAsHavingWork() throws Exception {
    latch.addListener(new WithoutMissing().newOpaque());
    latch.start();

    assertThat(problems(client)).singleElement().asString().contains("it resigns");
  }
}
