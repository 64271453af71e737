package io.tenure.shedlock;

import static io.tenure.internal.testkit.Logs.logOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.inmemory.InMemoryBackend;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("it captures the error stream")
class ClosingWarningTest {
  private static LockConfiguration forAnHour(String name) {
    return new LockConfiguration(Instant.now(), name, Duration.ofHours(1), Duration.ofHours(1));
  }

  @Test
  void aLockThatOnlyWaitsOutLockAtLeastForIsNotInUse() {
    CoordinationClient client =
        CoordinationClient.builder(InMemoryBackend.create())
            .leaseTtl(Duration.ofMinutes(5))
            .build();
    TenureLockProvider provider = new TenureLockProvider(client);
    provider.lock(forAnHour("ended")).orElseThrow().unlock();
    var running = provider.lock(forAnHour("running")).orElseThrow();

    assertThat(logOf(client::close)).contains("it held the locks [running]");
    running.unlock();
  }
}
