package io.tenure.benchmarks.locks;

import io.tenure.CoordinationClient;
import io.tenure.testkit.server.ServerSetup;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** A store's server, with the lock implementations and the counters that are measured on it. */
record BenchmarkStore(
    String store,
    List<LockImplementation> implementations,
    ServerCounts counts,
    Optional<StoreServer> server)
    implements AutoCloseable {
  static final List<String> STORES = List.of("etcd", "zookeeper", "consul", "memory");

  /** Starts a server that does not wait for the disk, if the store has an option for that. */
  static BenchmarkStore start(String store) {
    return switch (store) {
      case "etcd" ->
          start(Servers.etcd().unsafeNoFsync(), LockImplementations::etcd, ServerCounts::etcd);
      case "zookeeper" ->
          start(
              Servers.zookeeper().unsafeNoFsync(),
              LockImplementations::zookeeper,
              ServerCounts::zookeeper);
      case "consul" ->
          start(
              Servers.consul().configuration(ServerCounts.CONSUL_TELEMETRY),
              LockImplementations::consul,
              ServerCounts::consul);
      case "memory" ->
          new BenchmarkStore(
              "memory",
              LockImplementations.memory(),
              () -> new ServerCounts.Counts(0, 0),
              Optional.empty());
      default -> throw new IllegalArgumentException("the stores are " + STORES + ", not " + store);
    };
  }

  private static BenchmarkStore start(
      ServerSetup setup,
      Function<StoreServer, List<LockImplementation>> implementations,
      Function<StoreServer, ServerCounts> counts) {
    StoreServer server = setup.start();
    return new BenchmarkStore(
        server.description(),
        implementations.apply(server),
        counts.apply(server),
        Optional.of(server));
  }

  LockImplementation tenure() {
    return implementations.stream()
        .filter(it -> it.name().equals(LockImplementation.TENURE))
        .findFirst()
        .orElseThrow();
  }

  /** Creates a Tenure client with the same settings as in the comparison. */
  CoordinationClient client() throws Exception {
    return ((LockImplementations.TenureLocker) tenure().connect().call()).client();
  }

  @Override
  public void close() {
    server.ifPresent(StoreServer::close);
  }
}
