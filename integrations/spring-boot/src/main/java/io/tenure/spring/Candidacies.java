package io.tenure.spring;

import io.tenure.CoordinationClient;
import io.tenure.LeaderLatch;
import java.util.List;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Ends the elections of the application's clients when it stops: after its web server, whose
 * requests may need the leader, and before any bean is destroyed that the leader may work with.
 * Locks can be used until the clients are closed.
 */
final class Candidacies implements SmartLifecycle {
  /** Spring Boot stops its web server 2,048 below the default phase, and connections at 0. */
  private static final int PHASE = DEFAULT_PHASE - 4_096;

  private final ConfigurableApplicationContext context;
  private volatile boolean running;

  Candidacies(ConfigurableApplicationContext context) {
    this.context = context;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }

  @Override
  public void start() {
    running = true;
  }

  @Override
  public void stop() {
    running = false;
    // A context that only pauses starts again, but a closed latch does not.
    if (context.isClosed()) {
      List<LeaderLatch> latches =
          context.getBeansOfType(CoordinationClient.class, true, false).values().stream()
              .flatMap(client -> client.latches().stream())
              .toList();
      JobRegistry.closeAll(latches, LeaderLatch::close);
    }
  }

  @Override
  public boolean isRunning() {
    return running;
  }
}
