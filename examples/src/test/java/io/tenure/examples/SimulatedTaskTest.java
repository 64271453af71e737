package io.tenure.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tenure.FencingToken;
import io.tenure.Lease;
import io.tenure.SingletonTask;
import io.tenure.fencing.InMemoryFencingGuard;
import io.tenure.testkit.sim.Replica;
import io.tenure.testkit.sim.Schedules;
import io.tenure.testkit.sim.SimulatedTest;
import io.tenure.testkit.sim.Simulation;
import io.tenure.testkit.sim.SimulationFailure;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A user's tasks under simulated faults: one correct, two with mistakes. `docs/guides/testing.md`
/// shows the correct one.
@Tag("release")
final class SimulatedTaskTest {
  @SimulatedTest(schedules = 400, sometimes = "StaleTokenException")
  void noReportIsLost(Simulation sim) {
    Archive archive = new Archive(sim);
    sim.replicas(
        3,
        replica ->
            SingletonTask.start(
                replica.client().leaderLatch("reports"),
                lease -> {
                  FencingToken token = lease.token();
                  long count = call(replica, () -> archive.seal(token));
                  long first = replica.wallClock().toEpochMilli() * 1000;
                  for (long sequence = first; lease.isHeld(); sequence++) {
                    replica.sleep(Duration.ofMillis(500)); // makes the next report
                    long number = sequence;
                    long next = ++count;
                    call(replica, () -> archive.add(token, number, next));
                  }
                }));
  }

  @SimulatedTest(schedules = 200, sometimes = "StaleTokenException")
  void noReportIsLostUnderALock(Simulation sim) {
    Archive archive = new Archive(sim);
    sim.replicas(3, replica -> replica.start(() -> addUnderALock(replica, archive)));
  }

  private static boolean addUnderALock(Replica replica, Archive archive) throws Exception {
    while (!replica.isEnding()) {
      try (Lease lease = replica.client().lock("reports").acquire()) {
        long count = call(replica, () -> archive.seal(lease.token()));
        replica.sleep(Duration.ofMillis(500)); // makes the report
        call(replica, () -> archive.add(lease.token(), 1, count + 1));
      } catch (ExecutionException | TimeoutException _) {
        // Refused, or not answered: begin anew, with a new token.
      }
    }
    return true;
  }

  static <T> T call(Replica replica, Supplier<T> service) throws Exception {
    return replica.await(replica.call(service), Duration.ofSeconds(1));
  }

  /// Where the reports are kept: a server that never fails.
  static final class Archive {
    private final Simulation sim;
    private final InMemoryFencingGuard guard = new InMemoryFencingGuard();
    private long count;

    Archive(Simulation sim) {
      this.sim = sim;
    }

    long seal(FencingToken token) {
      guard.seal("reports", token);
      return count;
    }

    boolean add(FencingToken token, long sequence, long number) {
      guard.admitOnce("reports", token, sequence, () -> put(number));
      return true;
    }

    long count() {
      return count;
    }

    boolean put(long number) {
      sim.require("no report is lost", number == count + 1, number + " came after " + count);
      count = number;
      return true;
    }
  }

  @Test
  void aTaskThatMissesTheGuardIsCaught() {
    assertThat(failedCheck(SimulatedTaskTest::writeWithoutTheGuard)).isEqualTo("no report is lost");
  }

  private static void writeWithoutTheGuard(Simulation sim) {
    Archive archive = new Archive(sim);
    sim.replicas(
        3,
        replica ->
            SingletonTask.start(
                replica.client().leaderLatch("reports"),
                lease -> {
                  long count = call(replica, archive::count);
                  while (lease.isHeld()) { // and after this line anything may happen
                    replica.sleep(Duration.ofMillis(500));
                    long next = ++count;
                    call(replica, () -> archive.put(next));
                  }
                }));
  }

  @Test
  void aTaskThatIgnoresItsInterruptIsCaught() {
    assertThat(failedCheck(SimulatedTaskTest::swallowTheInterrupt))
        .isEqualTo("work stops with its lease");
  }

  private static void swallowTheInterrupt(Simulation sim) {
    sim.replicas(
        3,
        replica ->
            SingletonTask.start(
                replica.client().leaderLatch("reports"),
                _ -> {
                  for (int report = 1; report <= 1_000; report++) {
                    try {
                      replica.sleep(Duration.ofMillis(500));
                    } catch (InterruptedException _) {
                      sim.note("report " + report + " was interrupted, the next one will do");
                    }
                  }
                }));
  }

  private static String failedCheck(Consumer<Simulation> scenario) {
    SimulationFailure failure =
        catchThrowableOfType(SimulationFailure.class, () -> Schedules.of(100).run(scenario));
    assertThat(failure).as("a failure within 100 schedules").isNotNull();
    return failure.check();
  }
}
