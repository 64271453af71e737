package io.tenure.testkit.chaos;

import io.tenure.testkit.server.ChildProgram;
import io.tenure.testkit.server.NodeNetwork;
import io.tenure.testkit.server.StoreCluster;
import io.tenure.testkit.server.StoreServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Executes the fault plan, one fault at a time. */
final class FaultInjector {
  private final StoreCluster cluster;
  private final NodeNetwork network;
  private final ClientProcesses clients;
  private final Resource resource;
  private final Duration ttl;
  private final Duration worstExpiry;

  FaultInjector(
      StoreCluster cluster,
      NodeNetwork network,
      ClientProcesses clients,
      Resource resource,
      Duration ttl,
      Duration worstExpiry) {
    this.cluster = cluster;
    this.network = network;
    this.clients = clients;
    this.resource = resource;
    this.ttl = ttl;
    this.worstExpiry = worstExpiry;
  }

  /** Injects a fault, and ends it after some time. */
  InjectedFault inject(PlannedFault planned) throws InterruptedException {
    return planned.kind().concernsClient() ? injectIntoClient(planned) : injectIntoNodes(planned);
  }

  private InjectedFault injectIntoNodes(PlannedFault planned) throws InterruptedException {
    List<StoreServer> nodes = cluster.nodes();
    StoreServer leader = cluster.leader();
    List<StoreServer> followers = nodes.stream().filter(node -> node != leader).toList();
    StoreServer node =
        planned.leader() ? leader : followers.get(planned.victim() % followers.size());
    int host = nodes.indexOf(node) + 1;
    List<Integer> peers = network.peersOf(host);
    List<Integer> self = List.of(host);
    List<Integer> clients = List.of(NodeNetwork.CLIENTS);
    long start = System.nanoTime();
    switch (planned.kind()) {
      case NODE_KILLED -> node.kill();
      case NODE_FROZEN -> node.pause();
      case NODE_PARTITIONED -> {
        network.drop(self, peers);
        network.drop(peers, self);
      }
      case NODE_DEAF -> network.drop(peers, self);
      case NODE_MUTE -> network.drop(self, peers);
      case NODE_UNREACHABLE -> {
        network.drop(self, clients);
        network.drop(clients, self);
      }
      case OUTAGE -> nodes.forEach(StoreServer::kill);
      default -> throw new IllegalArgumentException("not a node's fault: " + planned);
    }
    // Some leases survive the shortest faults, and none the longest.
    pause(ttl.dividedBy(2), planned);
    network.heal();
    node.resume();
    nodes.stream().filter(each -> !each.isRunning()).forEach(StoreServer::start);
    String victim = node.name() + (planned.leader() ? ", the leader" : "");
    return new InjectedFault(
        planned.kind(),
        planned.kind() == FaultKind.OUTAGE ? "all" : victim,
        start,
        System.nanoTime());
  }

  private InjectedFault injectIntoClient(PlannedFault planned) throws InterruptedException {
    List<String> names = Workload.ELECTIONS;
    String name = names.get(planned.victim() % names.size());
    String victim = resource.holder(name).filter(clients::isRunning).orElseGet(clients::any);
    ChildProgram client = clients.get(victim);
    long start = System.nanoTime();
    if (planned.kind() == FaultKind.CLIENT_KILLED) {
      clients.kill(victim);
      pause(ttl.dividedBy(2), planned);
      clients.start();
    } else {
      client.pause();
      pause(worstExpiry, planned);
      client.resume();
    }
    return new InjectedFault(planned.kind(), victim, start, System.nanoTime());
  }

  private void pause(Duration shortest, PlannedFault planned) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(
        shortest.toNanos() + (long) (planned.length() * 3 / 2 * ttl.toNanos()));
  }
}
