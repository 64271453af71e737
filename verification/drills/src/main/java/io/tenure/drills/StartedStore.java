package io.tenure.drills;

import io.tenure.testkit.server.ServerSetup;
import io.tenure.testkit.server.StoreCluster;
import java.util.function.Supplier;

/// A single server or a cluster of a store. Each server runs in its own process, and is started the
/// same way as in the tests.
final class StartedStore implements ReplicatedStore {
  private final Stores kind;
  private final Supplier<ServerSetup> setup;
  private final StoreCluster cluster;
  private final String variant;

  private StartedStore(
      Stores kind, Supplier<ServerSetup> setup, StoreCluster cluster, String variant) {
    this.kind = kind;
    this.setup = setup;
    this.cluster = cluster;
    this.variant = variant;
  }

  static StartedStore start(Stores kind, Supplier<ServerSetup> setup, int size) {
    try {
      return new StartedStore(kind, setup, setup.get().startCluster(size), "");
    } catch (IllegalStateException e) {
      throw new DrillFailure(String.valueOf(e.getMessage()), e);
    }
  }

  /// Returns the same servers under another name in the table of results.
  StartedStore asVariant(String suffix) {
    return new StartedStore(kind, setup, cluster, suffix);
  }

  @Override
  public String variant() {
    return variant;
  }

  /// Returns a URI with all servers. For a Consul cluster, the URI names only one follower.
  @Override
  public String uri() {
    if (kind == Stores.REDIS) {
      // This URI option turns off the quarantine, the period in which clients grant no locks
      // because Redis may have lost writes. The drill does not need it, because its Redis server
      // syncs every write to disk.
      return kind.uri(cluster.addresses() + "?allowTwoHoldersAfterDataLoss=true");
    }
    boolean single = kind == Stores.CONSUL && cluster.nodes().size() > 1;
    return kind.uri(single ? cluster.followers().getFirst().address() : cluster.addresses());
  }

  @Override
  public String description() {
    return cluster.nodes().getFirst().description();
  }

  @Override
  public StartedStore another() {
    return start(kind, setup, cluster.nodes().size());
  }

  @Override
  public boolean hasSeveralServers() {
    return cluster.nodes().size() > 1;
  }

  @Override
  public Runnable leaderKiller() {
    return cluster.leader()::kill;
  }

  /// Finds the leading server, and returns the action that silences it without closing a socket.
  Runnable leaderFreezer() {
    return cluster.leader()::pause;
  }

  Stores kind() {
    return kind;
  }

  @Override
  public void close() {
    cluster.close();
  }

  @Override
  public String toString() {
    return cluster.nodes().toString();
  }
}
