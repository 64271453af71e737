package io.tenure.zookeeper;

import io.tenure.testkit.BackendContract;
import io.tenure.testkit.BackendFixture;
import io.tenure.testkit.server.NeedsStore;
import org.junit.jupiter.api.Tag;

/** The ZooKeeper backend passes the contract of every backend, on a real server. */
@NeedsStore("zookeeper")
@Tag("core-in-release")
class ZooKeeperContractTest extends BackendContract {
  @Override
  protected BackendFixture newFixture() {
    return new ZooKeeperFixture();
  }
}
