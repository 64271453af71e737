package io.tenure.kubernetes;

import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.CoordinationEvent;
import io.tenure.SingletonTask;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.testkit.server.SelfSigned;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OutageOfTheApiServerTest {
  @TempDir Path account;
  @TempDir Path certificates;

  @Test
  void theEndpointIsRetriedInTheSameTerm() throws Exception {
    List<CoordinationEvent> events = new CopyOnWriteArrayList<>();
    try (LocalApiServer server = LocalApiServer.start(account, SelfSigned.in(certificates));
        CoordinationClient client =
            CoordinationClient.builder(InMemoryBackend.create())
                .leaseTtl(Duration.ofMinutes(5))
                .onEvent(events::add)
                .build()) {
      server.failNext(3);

      SingletonTask.start(
          client.leaderLatch("reports"),
          server.endpoint("reports-leader", "10.0.0.1", Duration.ofHours(1)));

      eventually(() -> {
        assertThat(server.slice("reports-leader")).isPresent();
        assertThat(events).filteredOn(CoordinationEvent.TaskFailed.class::isInstance).hasSize(3);
      });
      assertThat(events).filteredOn(CoordinationEvent.Acquired.class::isInstance).hasSize(1);
    }
  }
}
