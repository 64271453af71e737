package io.tenure.drills;

import io.tenure.cli.CommandLine;
import io.tenure.cli.Durations;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The arguments of the measurement.
 *
 * @param stores the stores to measure
 * @param runs how often a leader is stopped, and how often one is killed
 * @param ttls the TTLs, or empty for each store's shortest and its default
 * @param help whether to print only the help
 */
record AvailabilityArguments(List<Stores> stores, int runs, List<Duration> ttls, boolean help) {
  static final String HELP =
      """
      Measures the time without a leader.

      On clusters of three servers, two replicas take part in an election. The leader is
      stopped in good order, killed, and frozen, and the time until the other one leads is
      measured. Then the leader of the store itself is killed, and three times are measured:
      without a leader of the replicas, without a grant of any free name, and until an acquire
      that was pending at that moment is granted. The result is printed as a table.

        mvn -q -Pavailability -pl verification/drills -am package -Davailability.args="OPTIONS"

        --stores NAMES  the stores: %s, or several separated by commas (default: all)
        --runs NUMBER   the number of stops and of kills; a quarter as many of the others,
                        which take longer (default: 20, and so 5 of those)
        --ttl DURATION  the TTL, such as 8s, or several separated by commas (default: the
                        store's shortest and its default)
        --help          show this

      With the defaults it takes about half an hour. The servers are started like the tests'.

      Exit code: 0 if everything was measured, 1 if not, 2 if the options are invalid.
      """
          .formatted(Stores.names(Stores.clusters()));

  private static final int USUAL_RUNS = 20;

  /**
   * Reads the arguments.
   *
   * @throws IllegalArgumentException with a message for the user, if they are invalid
   */
  static AvailabilityArguments parse(String... args) {
    List<Stores> stores = Stores.clusters();
    int runs = USUAL_RUNS;
    List<Duration> ttls = List.of();
    boolean help = false;
    CommandLine line = new CommandLine(args);
    while (line.hasNext()) {
      String option = line.next();
      switch (option) {
        case "--stores" ->
            stores =
                words(line.valueOf(option))
                    .map(name -> Stores.named(name, Stores.clusters()))
                    .distinct()
                    .toList();
        case "--runs" -> runs = number(line.valueOf(option));
        case "--ttl" ->
            ttls = words(line.valueOf(option)).map(Durations::parse).distinct().toList();
        case "--help" -> help = true;
        default -> throw CommandLine.unknown(option);
      }
    }
    return new AvailabilityArguments(stores, runs, ttls, help);
  }

  private static Stream<String> words(String list) {
    return Stream.of(list.split(",", -1)).map(String::strip);
  }

  private static int number(String text) {
    if (!text.matches("[1-9][0-9]{0,3}")) {
      throw new IllegalArgumentException(
          "the number of runs is 1 to 9999, but this is '" + text + "'");
    }
    return Integer.parseInt(text);
  }
}
