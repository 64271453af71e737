package io.tenure.benchmarks.locks;

import io.tenure.consul.ConsulBackend;
import io.tenure.etcd.EtcdBackend;
import io.tenure.spi.Backend;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import io.tenure.zookeeper.ZooKeeperBackend;
import java.time.Duration;

/// A server of etcd, ZooKeeper or Consul, with Tenure's backend and the peer's lock on it.
record BenchmarkStore(StoreServer server, SlowLink link, Backend backend, LockImplementation peer)
    implements AutoCloseable {
  /// Consul records the counters that the tests read only with this setting.
  private static final String CONSUL_TELEMETRY =
      "{\"telemetry\": {\"prometheus_retention_time\": \"24h\", \"disable_hostname\": true}}";

  /// Starts a server that does not wait for the disk, if the store has an option for that.
  static BenchmarkStore start(String store, Duration roundTrip) {
    return switch (store) {
      case "etcd" -> etcd(Servers.etcd().unsafeNoFsync().start(), roundTrip);
      case "zookeeper" -> zookeeper(Servers.zookeeper().unsafeNoFsync().start(), roundTrip);
      case "consul" -> consul(Servers.consul().configuration(CONSUL_TELEMETRY).start(), roundTrip);
      default ->
          throw new IllegalArgumentException(
              "the stores are etcd, zookeeper and consul, not " + store);
    };
  }

  private static BenchmarkStore etcd(StoreServer server, Duration roundTrip) {
    SlowLink link = new SlowLink(server, roundTrip);
    return new BenchmarkStore(
        server, link, EtcdBackend.connect(link.url()), LockImplementations.jetcd(link));
  }

  private static BenchmarkStore zookeeper(StoreServer server, Duration roundTrip) {
    SlowLink link = new SlowLink(server, roundTrip);
    return new BenchmarkStore(
        server, link, ZooKeeperBackend.connect(link.address()), LockImplementations.curator(link));
  }

  private static BenchmarkStore consul(StoreServer server, Duration roundTrip) {
    SlowLink link = new SlowLink(server, roundTrip);
    return new BenchmarkStore(
        server, link, ConsulBackend.connect(link.url()), LockImplementations.consulApi(link));
  }

  LockImplementation tenure() {
    return LockImplementations.tenure(backend);
  }

  @Override
  public void close() {
    try (server) {
      link.close();
    }
  }
}
