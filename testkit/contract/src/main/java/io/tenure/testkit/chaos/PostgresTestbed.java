package io.tenure.testkit.chaos;

import static java.util.Objects.requireNonNull;

import io.tenure.testkit.TcpProxy;
import io.tenure.testkit.server.PgBouncer;
import io.tenure.testkit.server.PostgresCluster;
import io.tenure.testkit.server.StoreCluster;
import io.tenure.testkit.server.StoreServer;
import java.io.IOException;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A primary and a synchronous standby, each with a PgBouncer. Every second client goes through the
 * poolers. Proxies in front of servers and poolers imitate partitions.
 */
final class PostgresTestbed implements Testbed {
  private final PostgresCluster servers;
  private final Map<StoreServer, Entrances> entrances = new LinkedHashMap<>();
  private Optional<PgBouncer> killedPooler = Optional.empty();

  /** The two routes to one server: the direct route and the route through PgBouncer. */
  private record Entrances(TcpProxy direct, PgBouncer pooler, TcpProxy pooled) {
    Stream<TcpProxy> proxies() {
      return Stream.of(direct, pooled);
    }
  }

  private PostgresTestbed(PostgresCluster servers) {
    this.servers = servers;
  }

  static PostgresTestbed start() throws IOException {
    PostgresTestbed testbed = new PostgresTestbed(PostgresCluster.startSynchronous());
    try {
      for (StoreServer node : testbed.cluster().nodes()) {
        PgBouncer pooler = PgBouncer.before(node);
        URI address = URI.create("tcp://" + pooler.address());
        TcpProxy pooled = TcpProxy.to(address.getHost(), address.getPort());
        testbed.entrances.put(
            node, new Entrances(TcpProxy.to(node.host(), node.port()), pooler, pooled));
      }
      return testbed;
    } catch (IOException | RuntimeException e) {
      testbed.close();
      throw e;
    }
  }

  @Override
  public StoreCluster cluster() {
    return servers.cluster();
  }

  @Override
  public List<FaultKind> faults() {
    return List.of(
        FaultKind.NODE_KILLED,
        FaultKind.NODE_FROZEN,
        FaultKind.NODE_UNREACHABLE,
        FaultKind.OUTAGE,
        FaultKind.CLIENT_KILLED,
        FaultKind.CLIENT_STOPPED,
        FaultKind.FAILOVER,
        FaultKind.POOLER_KILLED);
  }

  @Override
  public String uri(int client) {
    boolean pooled = client % 2 == 1;
    String hosts =
        entrances.values().stream()
            .map(ways -> (pooled ? ways.pooled() : ways.direct()).address())
            .collect(Collectors.joining(","));
    return "postgresql://"
        + hosts
        + "/postgres"
        + (pooled ? "?prepareThreshold=0&pollMillis=100" : "");
  }

  @Override
  public String address(StoreServer node) {
    return entrancesOf(node).direct().address();
  }

  private Entrances entrancesOf(StoreServer node) {
    return requireNonNull(entrances.get(node));
  }

  @Override
  public void inject(FaultKind kind, StoreServer node) {
    switch (kind) {
      case NODE_KILLED -> node.kill();
      case NODE_FROZEN -> node.pause();
      case NODE_UNREACHABLE -> entrancesOf(node).proxies().forEach(TcpProxy::cut);
      case OUTAGE -> cluster().nodes().forEach(StoreServer::kill);
      case FAILOVER -> {
        node.kill();
        servers.promote();
      }
      case POOLER_KILLED -> {
        killedPooler = Optional.of(entrancesOf(node).pooler());
        killedPooler.get().kill();
      }
      default -> throw new IllegalArgumentException("PostgreSQL has no such fault: " + kind);
    }
  }

  @Override
  public void repair() {
    entrances.values().stream().flatMap(Entrances::proxies).forEach(TcpProxy::heal);
    killedPooler.ifPresent(PgBouncer::start);
    killedPooler = Optional.empty();
    cluster().nodes().forEach(StoreServer::resume);
    servers.rejoin();
    cluster().nodes().stream().filter(node -> !node.isRunning()).forEach(StoreServer::start);
  }

  @Override
  public void close() {
    for (Entrances ways : entrances.values()) {
      ways.proxies().forEach(TcpProxy::close);
      ways.pooler().close();
    }
    servers.close();
  }
}
