package io.tenure.testkit.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The setup of a store's nodes, which {@link #start()} and {@link #startCluster(int)} start.
 * Obtained from {@link Servers}. Not safe for use by several threads.
 */
public final class ServerSetup {
  private final StoreType type;
  private final List<String> arguments = new ArrayList<>();
  private final List<String> configuration = new ArrayList<>();
  private @Nullable TlsFiles tls;
  private @Nullable String token;
  private Duration tick = Duration.ofSeconds(2);
  private boolean fsync = true;
  private boolean isolatable;
  private boolean own;
  private boolean processes;
  private boolean apart;
  private @Nullable String version;

  ServerSetup(StoreType type) {
    this.type = type;
  }

  /**
   * Adds to the command line of every node: flags of etcd, of the Consul agent, or of the JVM that
   * runs ZooKeeper.
   *
   * @param more each one word, such as {@code --election-timeout=500}; of two conflicting ones the
   *     store uses the last
   * @return this setup
   */
  public ServerSetup arguments(String... more) {
    arguments.addAll(List.of(more));
    return this;
  }

  /**
   * Adds to the configuration of every node: JSON or HCL for Consul, lines of {@code zoo.cfg} for
   * ZooKeeper. etcd takes arguments only.
   *
   * @param text read after what the setup itself configures
   * @return this setup
   */
  public ServerSetup configuration(String text) {
    configuration.add(Objects.requireNonNull(text, "text"));
    return this;
  }

  /**
   * Uses TLS for client connections, at {@link StoreServer#address()}.
   *
   * @param files the certificates and keys
   * @return this setup
   */
  public ServerSetup tls(TlsFiles files) {
    tls = Objects.requireNonNull(files, "files");
    return this;
  }

  /**
   * Enables Consul's ACLs, which deny by default.
   *
   * @param managementToken a UUID; the token with all permissions
   * @return this setup
   */
  public ServerSetup acl(String managementToken) {
    token = Objects.requireNonNull(managementToken, "managementToken");
    return this;
  }

  /**
   * Sets ZooKeeper's tick; sessions live for two to twenty ticks.
   *
   * @param length two seconds by default
   * @return this setup
   * @throws IllegalArgumentException if it is shorter than a millisecond
   */
  public ServerSetup tick(Duration length) {
    if (length.toMillis() < 1) {
      throw new IllegalArgumentException("tick must be at least a millisecond, but is " + length);
    }
    tick = length;
    return this;
  }

  /**
   * Lets etcd or ZooKeeper acknowledge writes before they are on disk. They survive a killed
   * process, but not a power failure: for tests only, and never for measurements.
   *
   * @return this setup
   */
  public ServerSetup unsafeNoFsync() {
    fsync = false;
    return this;
  }

  /**
   * Asks for a version of the store. Servers that the environment names are used whatever their
   * version; any other source counts only if it has this one. Without this call the source decides.
   *
   * @param asked a complete version, such as {@code 3.6.17}; or one of {@link
   *     Store#testedVersions()} by its beginning, such as {@code 3.6}, or as {@code oldest} or
   *     {@code newest}; or {@code ready}, the newest that needs neither a build nor a download, and
   *     any version if there is none
   * @return this setup
   * @throws IllegalArgumentException if it is none of these
   */
  public ServerSetup version(String asked) {
    version = Versions.resolve(type.store(), asked);
    return this;
  }

  /**
   * Runs every node as a process of this machine, even if containers or external servers are
   * available, for tests that change a server's files.
   *
   * @return this setup
   */
  public ServerSetup processes() {
    processes = true;
    return this;
  }

  /**
   * Runs every node as a process on its own host of a {@link NodeNetwork}, which this process has
   * created. Such a process cannot download a package: see {@link #fetch()}.
   *
   * @return this setup
   */
  public ServerSetup apart() {
    apart = true;
    return this;
  }

  /**
   * Downloads the server program now if this machine does not have it yet, instead of at the first
   * start.
   *
   * @return this setup
   * @throws IllegalStateException if it is not available; the message says why
   */
  public ServerSetup fetch() {
    Programs.of(type.store(), version());
    return this;
  }

  /**
   * Connects ZooKeeper's followers to their leader through proxies, so that {@link
   * StoreServer#isolate()} can partition a follower. The other stores' members must use one address
   * for each other.
   *
   * @return this setup
   */
  public ServerSetup isolatable() {
    isolatable = true;
    return this;
  }

  private String version() {
    return version == null ? Versions.ofThisRun(type.store()) : version;
  }

  StoreType type() {
    return type;
  }

  /** Starts servers, whatever the environment names, for the tests of this package. */
  ServerSetup own() {
    own = true;
    return this;
  }

  /**
   * Starts one node and waits until it serves.
   *
   * @return the node, to be closed
   * @throws IllegalArgumentException if the store does not support the setup
   * @throws IllegalStateException if the store is not available or did not start; the message says
   *     why
   */
  public StoreServer start() {
    return startCluster(1).nodes().get(0);
  }

  /**
   * Starts a cluster and waits until every node serves.
   *
   * @param size the number of nodes
   * @return the cluster, to be closed
   * @throws IllegalArgumentException if the size is not positive, or the store does not support the
   *     setup
   * @throws IllegalStateException if the store is not available or did not start; the message says
   *     why
   */
  public StoreCluster startCluster(int size) {
    if (size < 1) {
      throw new IllegalArgumentException("a cluster has at least one node, was " + size);
    }
    Options options =
        new Options(
            List.copyOf(arguments),
            List.copyOf(configuration),
            Optional.ofNullable(tls),
            Optional.ofNullable(token),
            tick,
            fsync,
            isolatable,
            version());
    type.check(options);
    ClusterLauncher starting = new ClusterLauncher(type, options, size, Ports::free);
    if (apart) {
      return starting.apart();
    }
    if (processes) {
      return starting.processes();
    }
    return own ? starting.own() : starting.start();
  }
}
