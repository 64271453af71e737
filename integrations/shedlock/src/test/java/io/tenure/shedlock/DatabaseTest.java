package io.tenure.shedlock;

import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.postgres.PostgresBackend;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The database that ShedLock's own provider has used keeps the locks. */
@NeedsStore("postgresql")
@Tag("full")
class DatabaseTest {
  private static CoordinationClient replica(StoreServer server) {
    return CoordinationClient.builder(PostgresBackend.connect(server.url()))
        .leaseTtl(Duration.ofMinutes(10))
        .requestTimeout(Duration.ofMinutes(1))
        .build();
  }

  private static Optional<SimpleLock> lock(CoordinationClient client) {
    return new TenureLockProvider(client)
        .lock(new LockConfiguration(Instant.now(), "reports", Duration.ofHours(1), Duration.ZERO));
  }

  @Test
  void aJobRunsInOneReplicaAtATime() {
    try (StoreServer server = Servers.postgresql().unsafeNoFsync().start();
        CoordinationClient a = replica(server);
        CoordinationClient b = replica(server)) {
      SimpleLock held = lock(a).orElseThrow();
      assertThat(lock(b)).isEmpty();
      held.unlock();
      eventually(() -> assertThat(b.lock("reports").holder()).isEmpty());
      lock(b).orElseThrow().unlock();
    }
  }
}
