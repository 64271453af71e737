package io.tenure.drills;

import io.tenure.cli.GrpcLog;
import io.tenure.spi.Backend;
import io.tenure.spi.StoreAccess;
import io.tenure.spi.StoreAddress;
import io.tenure.testkit.server.ServerSetup;
import io.tenure.testkit.server.Servers;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The kinds of store that the drills can start themselves. To use a store that is already running,
/// the drills need only its URI.
enum Stores {
  ETCD(Servers::etcd),
  CONSUL(Servers::consul),
  ZOOKEEPER(Servers::zookeeper),
  POSTGRESQL(Servers::postgresql),
  REDIS(Servers::redis),
  MARIADB(Servers::mariadb),
  MONGODB(Servers::mongodbReplicaSet),

  /// SQLite has no server to start. The store is a temporary file.
  SQLITE(() -> {
    throw new IllegalStateException("SQLite has no server");
  }),

  /// A Kubernetes API server, which keeps its data in an etcd server.
  KUBERNETES(Servers::etcd);

  private static final int QUORUM_SIZE = 3;

  /// Undoes the test kit's tuning, so that the measured times are those of an untuned cluster.
  private static final String CONSUL_DEFAULTS =
      """
      {"performance": {"raft_multiplier": 5}, "autopilot": {"server_stabilization_time": "10s"}}\
      """;

  private final Supplier<ServerSetup> servers;

  Stores(Supplier<ServerSetup> servers) {
    this.servers = servers;
  }

  /// Creates a backend for the store at a URI. Does no I/O.
  ///
  /// @throws IllegalArgumentException if the kind of store is unknown, or its address is malformed
  static Backend connect(String uri) {
    GrpcLog.quieten();
    return parse(uri).connect(StoreAccess.NONE);
  }

  /// Reads the URI of a store.
  ///
  /// @throws IllegalArgumentException if the URI contains credentials
  static StoreAddress parse(String uri) {
    return StoreAddress.parse("the store", uri, "use a store without authentication for the drill");
  }

  /// Returns the kind of store with the given name, among all kinds that the drills can start.
  ///
  /// @throws IllegalArgumentException if there is none with that name
  static Stores startable(String name) {
    return named(name, List.of(values()));
  }

  /// Returns the stores that the chaos test can disturb.
  static List<Stores> clusters() {
    return List.of(ETCD, CONSUL, ZOOKEEPER, POSTGRESQL, REDIS, MARIADB, MONGODB);
  }

  /// Returns the stores whose availability can be measured.
  static List<Stores> measured() {
    return List.of(
        ETCD, CONSUL, ZOOKEEPER, POSTGRESQL, KUBERNETES, REDIS, MARIADB, MONGODB, SQLITE);
  }

  /// Returns the store with a name.
  ///
  /// @throws IllegalArgumentException if none of the given stores has that name
  static Stores named(String name, List<Stores> kinds) {
    return kinds.stream()
        .filter(kind -> kind.scheme().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "a store that can be started here is one of "
                    + names(kinds)
                    + ", but this is '"
                    + name
                    + "'"));
  }

  private static String names(List<Stores> kinds) {
    return kinds.stream().map(Stores::scheme).collect(Collectors.joining(", "));
  }

  /// Starts servers of this kind on this machine's loopback interface, like the tests.
  ///
  /// @param size the number of servers
  /// @throws DrillFailure if the servers are not available or do not start
  StartedStore start(int size) {
    return StartedStore.start(this, servers, size);
  }

  /// Starts this store once for each setup whose availability is measured. PostgreSQL has two
  /// setups, with and without PgBouncer, and Consul is measured with and without tuning.
  List<RunningStore> startMeasured() {
    return switch (this) {
      case REDIS, MARIADB, SQLITE -> List.of(startOne());
      case POSTGRESQL -> List.of(StartedDatabase.start(false), StartedDatabase.start(true));
      case KUBERNETES -> List.of(StartedControlPlane.start(QUORUM_SIZE));
      case MONGODB ->
          List.of(StartedStore.start(this, () -> servers.get().processes(), QUORUM_SIZE));
      case CONSUL ->
          List.of(
              StartedStore.start(
                  this, () -> servers.get().configuration(CONSUL_DEFAULTS), QUORUM_SIZE),
              start(QUORUM_SIZE).asVariant(" with raft_multiplier 1"));
      default -> List.of(start(QUORUM_SIZE));
    };
  }

  /// Starts a single server, like [#start(int)].
  RunningStore startOne() {
    return switch (this) {
      case KUBERNETES -> StartedApiServer.start();
      case SQLITE -> SqliteFile.create();
      default -> start(1);
    };
  }

  /// Returns the URI of a store of this kind at an address.
  String uri(String address) {
    String rest =
        switch (this) {
          case MARIADB -> "/tenure?user=tenure";
          case MONGODB -> "/tenure";
          default -> "";
        };
    return scheme() + "://" + address + rest;
  }

  /// Returns the URI scheme, which is also the store's name on the command line.
  String scheme() {
    return name().toLowerCase(Locale.ROOT);
  }
}
