package io.tenure.drills;

import io.tenure.cli.CommandLine;
import io.tenure.cli.Durations;
import io.tenure.testkit.server.Store;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * The arguments of the fault-injection test.
 *
 * @param stores the stores to test, one after the other
 * @param duration how long faults are injected on each
 * @param seed the seed of the fault plan
 * @param help whether to print only the help
 */
record ChaosArguments(List<Store> stores, Duration duration, long seed, boolean help) {
  private static final Duration USUAL_DURATION = Duration.ofMinutes(6);

  static final String HELP =
      """
      Fault injection on clusters of three nodes.

      Four client processes compete for locks and elections, and write to a resource that checks
      fencing tokens and to one that does not. Meanwhile nodes are killed, frozen and cut off, and
      clients are killed and stopped. Afterwards the clients' histories are checked, and the longest
      times without a holder while the store accepted writes are printed as a table.

        mvn -q -Pchaos -pl verification/drills -am package -Dchaos.args="OPTIONS"

        --stores NAMES       on which stores: %s, or several with commas between, which are
                             tested one after the other (the default is all)
        --duration DURATION  how long faults are injected on each store, such as 1200s (the default
                             is %d s); the last fault is carried to its end
        --seed NUMBER        the plan of faults, as a run has printed it (the default is another one
                             each time)
        --help               show this

      It needs Linux, and the right to create network namespaces: root has it. No packet leaves the
      machine. The servers are had as for the tests. The histories are in target/chaos.

      Exit code: 0 if nothing was found, 1 if a check failed or a time exceeded its bound, 2 if the
      options make no sense.
      """
          .formatted(
              String.join(", ", clusters().stream().map(Store::id).toList()),
              USUAL_DURATION.toSeconds());

  /**
   * Reads the arguments.
   *
   * @throws IllegalArgumentException with a message for the user, if they are invalid
   */
  static ChaosArguments parse(String... args) {
    List<Store> stores = clusters();
    Duration duration = USUAL_DURATION;
    long seed = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
    boolean help = false;
    CommandLine line = new CommandLine(args);
    while (line.hasNext()) {
      String option = line.next();
      switch (option) {
        case "--stores" ->
            stores =
                Stream.of(line.valueOf(option).split(",", -1))
                    .map(String::strip)
                    .map(ChaosArguments::store)
                    .distinct()
                    .toList();
        case "--duration" -> duration = Durations.parse(line.valueOf(option));
        case "--seed" -> seed = number(line.valueOf(option));
        case "--help" -> help = true;
        default -> throw CommandLine.unknown(option);
      }
    }
    return new ChaosArguments(stores, duration, seed, help);
  }

  static List<Store> clusters() {
    return Stream.of(Store.values()).filter(Store::electsLeader).toList();
  }

  private static Store store(String name) {
    return clusters().stream()
        .filter(store -> store.id().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "the stores are " + clusters() + " in lower case, but this is '" + name + "'"));
  }

  private static long number(String text) {
    if (!text.matches("[0-9]{1,18}")) {
      throw new IllegalArgumentException(
          "a seed is a number of at most 18 digits, but this is '" + text + "'");
    }
    return Long.parseLong(text);
  }
}
