package io.tenure.testkit.chaos;

import io.tenure.internal.testkit.SentinelGroup;
import io.tenure.testkit.server.NodeNetwork;
import io.tenure.testkit.server.ServerSetup;
import io.tenure.testkit.server.Store;
import io.tenure.testkit.server.StoreCluster;
import io.tenure.testkit.server.StoreServer;
import java.time.Duration;
import java.util.List;

/**
 * Three hosts, each with a Redis server and a Sentinel. A fault of the network affects both
 * processes of a host. The servers save nothing, so a killed server returns without its data.
 */
final class RedisTestbed implements Testbed {
  private final SentinelGroup group = SentinelGroup.start(ServerSetup::apart);
  private final QuorumTestbed hosts;

  RedisTestbed(NodeNetwork network) {
    hosts = new QuorumTestbed(Store.REDIS, group.servers(), network);
  }

  @Override
  public StoreCluster cluster() {
    return group.servers();
  }

  @Override
  public List<FaultKind> faults() {
    return hosts.faults();
  }

  @Override
  public String uri(int client) {
    return group.uri(client);
  }

  @Override
  public Duration quarantine() {
    return SentinelGroup.QUARANTINE;
  }

  @Override
  public void inject(FaultKind kind, StoreServer node) {
    hosts.inject(kind, node);
  }

  @Override
  public void repair() {
    hosts.repair();
  }

  @Override
  public void close() {
    group.close();
  }
}
