package io.tenure.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.consul.ConsulBackend;
import io.tenure.etcd.EtcdBackend;
import io.tenure.spi.Backend;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import io.tenure.zookeeper.ZooKeeperBackend;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class LockAtLeastForTest {
  private static final Duration AN_HOUR = Duration.ofHours(1);

  @Test
  @NeedsStore("etcd")
  void outlastsAShortJobOnEtcd() throws InterruptedException {
    try (StoreServer etcd = Servers.etcd().unsafeNoFsync().start()) {
      assertThatItOutlastsAShortJob(EtcdBackend.connect(etcd.url()));
    }
  }

  @Test
  @NeedsStore("consul")
  void outlastsAShortJobOnConsul() throws InterruptedException {
    try (StoreServer consul = Servers.consul().start()) {
      assertThatItOutlastsAShortJob(ConsulBackend.connect(consul.url()));
    }
  }

  @Test
  @NeedsStore("zookeeper")
  void outlastsAShortJobOnZooKeeper() throws InterruptedException {
    try (StoreServer zookeeper = Servers.zookeeper().unsafeNoFsync().start()) {
      assertThatItOutlastsAShortJob(ZooKeeperBackend.connect(zookeeper.address()));
    }
  }

  private static void assertThatItOutlastsAShortJob(Backend store) throws InterruptedException {
    try (CoordinationClient other = patient(store)) {
      LockConfiguration configuration =
          new LockConfiguration(Instant.now(), "reports", AN_HOUR, AN_HOUR);
      try (CoordinationClient client = patient(store)) {
        new TenureLockProvider(client).lock(configuration).orElseThrow().unlock();

        assertThat(other.lock("reports").tryAcquire()).isEmpty();
      }
      // Closing the client has released the lock, so only the cell keeps the job from running.
      other.lock("reports").acquire().close();
      assertThat(new TenureLockProvider(other).lock(configuration)).isEmpty();
    }
  }

  private static CoordinationClient patient(Backend store) {
    return CoordinationClient.builder(store).requestTimeout(Duration.ofMinutes(1)).build();
  }
}
