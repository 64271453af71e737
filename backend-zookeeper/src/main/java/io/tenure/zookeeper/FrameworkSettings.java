package io.tenure.zookeeper;

import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.List;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.proto.CreateRequest;

/**
 * The settings that are copied from the application's {@code CuratorFramework}. They do not include
 * credentials, because Curator does not reveal them.
 */
final class FrameworkSettings {
  private static final byte[] NOTHING = {};

  private final CuratorFramework framework;
  private volatile Optional<ZKClientConfig> config = Optional.empty();

  FrameworkSettings(CuratorFramework framework) {
    this.framework = framework;
  }

  /** Copies the framework's current servers, and the configuration of its client. */
  void copyTo(CuratorFrameworkFactory.Builder builder) {
    if (config.isEmpty()) {
      // The configuration is read only once, because it never changes and a disconnected framework
      // does not return it.
      config = Optional.of(readConfig());
    }
    builder
        .connectString(framework.getZookeeperClient().getCurrentConnectionString())
        .zkClientConfig(config.get());
  }

  private ZKClientConfig readConfig() {
    try {
      return framework.getZookeeperClient().getZooKeeper().getClientConfig();
    } catch (Exception e) {
      throw new StoreException(
          Outcome.NOT_DONE, "the Curator framework does not return its client configuration", e);
    }
  }

  /**
   * Returns the ACL that the framework's own requests would give to a new node.
   *
   * <p>Curator does not expose its ACL provider, so this method builds a create operation without
   * sending it, and reads the ACL from the operation.
   */
  List<ACL> acl(String path) {
    try {
      CreateRequest request =
          (CreateRequest)
              framework
                  .usingNamespace(null)
                  .transactionOp()
                  .create()
                  .forPath(path, NOTHING)
                  .get()
                  .toRequestRecord();
      return request.getAcl();
    } catch (Exception e) {
      throw new StoreException(
          Outcome.REFUSED, "the Curator framework returned no ACL for " + path + ": " + e, e);
    }
  }
}
