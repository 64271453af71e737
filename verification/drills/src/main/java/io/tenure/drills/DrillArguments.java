package io.tenure.drills;

import io.tenure.cli.CommandLine;
import io.tenure.cli.Durations;
import io.tenure.spi.StoreAddress;
import io.tenure.spi.StoreProvider;
import java.time.Duration;
import java.util.Optional;

/**
 * The arguments of the drill.
 *
 * @param store the URI of a running store
 * @param start a store to start in separate processes; if neither is given, a ZooKeeper is started
 *     in the drill's process
 * @param ttl the TTL of each replica's session, or empty for a short one
 * @param guarded whether the ledger is guarded
 * @param help whether to print only the help
 */
record DrillArguments(
    Optional<String> store,
    Optional<Stores> start,
    Optional<Duration> ttl,
    boolean guarded,
    boolean help) {
  static final String HELP =
      """
      Three replicas, one singleton task, one guarded ledger.

      The drill starts three processes that take part in one election. The leader
      writes to a ledger. The drill kills the leader, freezes the next one before a write,
      resumes it when another one leads, and stops a third one in good order. Then it checks
      that no pending write of a former leader reached the ledger. It needs a shell,
      sh, for the signals that freeze a process.

        examples/drill OPTIONS

      Without options it starts a ZooKeeper in its own process. For another store:

        --store URI     use a running one without authentication:
                          etcd://127.0.0.1:2379,127.0.0.1:22379
                          consul://127.0.0.1:8500
                          kubernetes://127.0.0.1:8001/namespace (kubectl proxy)
                          postgresql://127.0.0.1:5432/database
                          zookeeper://127.0.0.1:2181 (with ?tick=2s at the end if its tickTime
                          is not ZooKeeper's usual 3 s)
        --start NAME    start a server for this run: %s.
                        It is found as for the tests: from TENURE_ETCD and the like in the
                        environment, in a container, from the PATH, or from Debian's package,
                        which is unpacked and not installed
                        Go builds Kubernetes' API server, in ten minutes the first time
        --ttl DURATION  the TTL of the replicas' sessions, such as 8s or 1500ms (the default
                        is 4s, or the shortest that the store allows if that is longer: 10s on
                        Consul, where sessions may expire after twice that)
        --unguarded     omit the guard: the late write is accepted, the checks
                        fail, and the exit code is 1
        --help          show this

      Exit code: 0 if every check passed, 1 if not, 2 if the options are invalid.
      """
          .formatted(Stores.startableNames());

  /**
   * Reads the arguments.
   *
   * @throws IllegalArgumentException with a message for the user, if they are invalid
   */
  static DrillArguments parse(String... args) {
    Optional<String> store = Optional.empty();
    Optional<Stores> start = Optional.empty();
    Optional<Duration> ttl = Optional.empty();
    boolean guarded = true;
    boolean help = false;
    CommandLine line = new CommandLine(args);
    while (line.hasNext()) {
      String option = line.next();
      switch (option) {
        case "--store" -> store = Optional.of(sharedStore(line.valueOf(option)));
        case "--start" -> start = Optional.of(Stores.startable(line.valueOf(option)));
        case "--ttl" -> ttl = Optional.of(Durations.parse(line.valueOf(option)));
        case "--unguarded" -> guarded = false;
        case "--help" -> help = true;
        default -> throw CommandLine.unknown(option);
      }
    }
    if (store.isPresent() && start.isPresent()) {
      throw new IllegalArgumentException(
          "--store uses a running store and --start starts one: use only one of the two");
    }
    return new DrillArguments(store, start, ttl, guarded, help);
  }

  private static String sharedStore(String uri) {
    StoreAddress store = Stores.parse(uri);
    StoreProvider provider =
        store.provider().orElseThrow(() -> store.unknown(StoreProvider::isShared));
    if (!provider.isShared()) {
      throw new IllegalArgumentException(
          "the drill's replicas are separate processes, and only one process can use a store in"
              + " memory");
    }
    return uri;
  }
}
