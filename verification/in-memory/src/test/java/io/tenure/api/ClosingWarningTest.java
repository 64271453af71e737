package io.tenure.api;

import static io.tenure.internal.testkit.Logs.logOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.inmemory.InMemoryBackend;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("it captures the error stream")
class ClosingWarningTest {
  private final CoordinationClient client =
      CoordinationClient.builder(InMemoryBackend.create()).leaseTtl(Duration.ofMinutes(5)).build();

  @Test
  void oneWarningNamesTenOfTheLocksInUse() throws InterruptedException {
    client.lockAll(List.of("a", "b", "c", "d", "e", "f", "g", "h", "i")).acquire();
    client.lock("j").shared().acquire();
    client.lock("j").shared().acquire();
    client.lock("k").asLock().lock();
    client.lock("l").acquire();

    assertThat(logOf(client::close))
        .containsOnlyOnce("was closed while")
        .contains("the locks [a, b, c, d, e, f, g, h, i, j] and 2 more");
  }

  @Test
  void aLeaderAndAReleasedLockGetNoWarning() throws InterruptedException {
    client.leaderLatch("reports").start().await();
    client.lock("a").acquire().releaseAsync();

    assertThat(logOf(client::close)).doesNotContain("was closed while");
  }
}
