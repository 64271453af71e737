package io.tenure.testkit;

import io.tenure.testkit.server.ChildProgram;
import io.tenure.testkit.server.Stores;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/**
 * Demonstrates fencing with a real store, real connections and real tokens: late, paused and
 * repeated requests of former leaders. Beside each scenario is one in which a resource that checks
 * nothing, or the wrong thing, loses data. Extend this class and run it beside {@link
 * BackendContract}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("safety")
public abstract class FencingScenarioContract {
  private BackendFixture fixture;

  /** For subclasses. */
  protected FencingScenarioContract() {}

  /**
   * Starts the store, once for all tests of the class.
   *
   * @return the running store
   */
  protected abstract BackendFixture newFixture();

  /**
   * Starts a program that connects to the store and passes its backend and these arguments to
   * {@link LateLeader#main}.
   *
   * @param arguments for the program
   * @return the program; empty if the store exists only in this process, so that a thread is used
   *     instead
   */
  protected abstract Optional<ChildProgram> startLeader(List<String> arguments);

  /**
   * Holds everything that a client sends from now on before it reaches the store.
   *
   * @param client the client, connected through {@link BackendFixture#newLink()}
   * @return delivers it
   */
  protected Runnable delay(TestClient client) {
    client.cutOff();
    return client::heal;
  }

  @BeforeAll
  final void startStore() {
    fixture = newFixture();
    Stores.tested(fixture.store());
  }

  @AfterAll
  final void stopStore() {
    fixture.close();
  }

  final BackendFixture fixture() {
    return fixture;
  }

  @Nested
  class LateRequests extends LateRequestScenario {
    LateRequests() {
      super(FencingScenarioContract.this);
    }
  }

  @Nested
  class LateWrites extends LateWriteScenario {
    LateWrites() {
      super(FencingScenarioContract.this);
    }
  }

  @Nested
  class PausedLeaders extends PausedLeaderScenario {
    PausedLeaders() {
      super(FencingScenarioContract.this);
    }
  }

  @Nested
  class RepeatedRequests extends RepeatedRequestScenario {
    RepeatedRequests() {
      super(FencingScenarioContract.this);
    }
  }

  @Nested
  class SealBeforeRead extends SealScenario {
    SealBeforeRead() {
      super(FencingScenarioContract.this);
    }
  }
}
