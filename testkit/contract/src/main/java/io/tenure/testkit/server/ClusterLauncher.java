package io.tenure.testkit.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Starts a cluster: chooses processes, containers or external servers, and retries with other ports
 * if one was taken.
 */
final class ClusterLauncher {
  private static final String LOOPBACK = "127.0.0.1";
  private static final int TRIES = 5;
  private static final Pattern PORT_TAKEN =
      Pattern.compile("(?i)address already in use|BindException|port is already allocated");

  private final StoreType type;
  private final Options options;
  private final int size;
  private final Function<Set<Port>, Map<Port, Integer>> ports;

  /** Whether each node is a separate host. */
  private boolean apart;

  ClusterLauncher(
      StoreType type, Options options, int size, Function<Set<Port>, Map<Port, Integer>> ports) {
    this.type = type;
    this.options = options;
    this.size = size;
    this.ports = ports;
  }

  StoreCluster start() {
    Optional<String> given =
        Optional.ofNullable(System.getenv(type.store().variable())).filter(text -> !text.isBlank());
    return given.isPresent() ? external(given.get()) : own();
  }

  /** Starts servers, whatever the environment names. */
  StoreCluster own() {
    return own(image());
  }

  /** Processes of this machine. */
  StoreCluster processes() {
    return own(Optional.empty());
  }

  /** Processes of this machine, each on its own host of a {@link NodeNetwork}. */
  StoreCluster apart() {
    apart = true;
    return processes();
  }

  private StoreCluster own(Optional<String> image) {
    for (int attempt = 1; ; attempt++) {
      StoreCluster cluster =
          image.isPresent()
              ? new Containers(type, options, ports, image.get()).cluster(size)
              : startProcesses();
      try {
        cluster.startAll();
        return cluster;
      } catch (RuntimeException e) {
        boolean again =
            attempt < TRIES && (portTaken(String.valueOf(e.getMessage())) || portTaken(cluster));
        cluster.close();
        if (!again) {
          throw e;
        }
      }
    }
  }

  /**
   * Not every server ends when one of its ports is taken: ZooKeeper's waits if it is the one for
   * its peers.
   */
  private static boolean portTaken(StoreCluster cluster) {
    return cluster.nodes().stream().anyMatch(node -> portTaken(node.output()));
  }

  private static boolean portTaken(String output) {
    return PORT_TAKEN.matcher(output).find();
  }

  /** The container image, if there is an engine; it is only asked for if the store has an image. */
  private Optional<String> image() {
    return type.image()
        .filter(usual -> ContainerEngine.answers())
        .map(usual -> System.getenv().getOrDefault(type.store().variable() + "_IMAGE", usual))
        .filter(image -> isOfVersion(image, options.version()));
  }

  /**
   * Whether an image's tag names the version, as in {@code consul:1.14.11} or {@code
   * etcd:v3.7.4-amd64}.
   */
  static boolean isOfVersion(String image, String version) {
    return version.equals(Versions.ANY)
        || image.matches(".*:v?" + Pattern.quote(version) + "(-.*)?");
  }

  /** External servers, which are only used. */
  StoreCluster external(String addresses) {
    if (options.tls().isPresent()
        || options.token().isPresent()
        || options.isolatable()
        || !options.configuration().isEmpty()) {
      throw new IllegalStateException(
          ("%s names external servers, which cannot be set up with TLS, ACLs, proxies or"
                      + " a configuration:")
                  .formatted(type.store().variable())
              + " unset it to start servers");
    }
    List<StoreServer> nodes = new ArrayList<>();
    for (String address : addresses.split(",")) {
      String bare = address.strip().replaceFirst("^https?://", "").replaceFirst("/+$", "");
      NodeRuntime runtime = new ExternalRuntime(type.store(), bare);
      nodes.add(
          new StoreServer(
              "n" + (nodes.size() + 1),
              type,
              options,
              runtime,
              new NetworkLinks(),
              bare,
              bare,
              "from " + type.store().variable()));
    }
    if (nodes.size() < size) {
      throw new IllegalStateException(
          "%s names %d nodes, but %d are needed: give them as host:port,host:port,..."
              .formatted(type.store().variable(), nodes.size(), size));
    }
    StoreCluster cluster = new StoreCluster(nodes.subList(0, size), () -> {});
    cluster.awaitReady();
    return cluster;
  }

  private StoreCluster startProcesses() {
    String origin = Programs.of(type.store(), options.version()).origin();
    Path directory = Directories.next(type.store().id());
    List<NodeAddress> places = new ArrayList<>();
    for (int id = 1; id <= size; id++) {
      Map<Port, Integer> own = ports.apply(type.ports(options));
      String name = "n" + id;
      String host = apart ? NodeNetwork.address(id) : LOOPBACK;
      places.add(new NodeAddress(id, name, host, host, own, directory.resolve(name).toString()));
    }
    List<StoreServer> nodes = new ArrayList<>();
    for (NodeAddress place : places) {
      NetworkLinks links = new NetworkLinks();
      List<NodeAddress> seen = options.isolatable() ? links.open(place, places) : places;
      NodeRuntime runtime =
          new ProcessRuntime(
              options.version(),
              version -> program(place, version),
              program -> type.launch(place, seen, options, program.version()),
              Path.of(place.root()));
      String client = place.binds(Port.CLIENT);
      String status = place.ports().containsKey(Port.STATUS) ? place.binds(Port.STATUS) : client;
      nodes.add(
          new StoreServer(place.name(), type, options, runtime, links, client, status, origin));
    }
    return new StoreCluster(nodes, () -> {});
  }

  /** The program of a node, which runs on its own host if there are hosts. */
  private Program program(NodeAddress place, String version) {
    Program program = Programs.of(type.store(), version);
    if (!apart) {
      return program;
    }
    List<String> command = new ArrayList<>(NodeNetwork.enter(place.id()));
    Path enter = Path.of(command.remove(0));
    command.add(program.path().toString());
    command.addAll(program.arguments());
    return new Program(enter, command, program.version(), program.origin());
  }
}
