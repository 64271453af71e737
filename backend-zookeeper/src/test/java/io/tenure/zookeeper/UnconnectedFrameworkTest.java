package io.tenure.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.Lease;
import io.tenure.testkit.Eventually;
import java.nio.file.Path;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnconnectedFrameworkTest extends StoreTest {
  @Test
  void aClientMayBeBuiltBeforeItsFrameworkHasConnected(@TempDir Path directory) throws Exception {
    startServerWithLongTimeout(directory);
    server.stop();
    CuratorFramework framework = curatorWithLongTimeout(server.connectString());
    CoordinationClient client =
        closeLater(
            CoordinationClient.create(ZooKeeperBackend.builder(framework).tickTime(TICK).build()));
    server.restart();

    Lease lease = Eventually.answer(client.lock("x").acquireAsync());

    assertThat(lease.isHeld()).isTrue();
  }
}
