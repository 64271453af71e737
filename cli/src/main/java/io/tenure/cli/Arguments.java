package io.tenure.cli;

import io.tenure.FencingToken;
import io.tenure.spi.Backend;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The parsed arguments of one invocation of the CLI.
 *
 * @param action what to do
 * @param name the lock or election with its prefix, or the job; empty if the action takes no name
 * @param token the token of the entry to revoke
 * @param force whether to delete the entry
 * @param json whether to print JSON
 * @param minGeneration the minimum to raise the generation to, or empty to raise it by one
 * @param waitTimeout how long to wait for the lock or for a job's run. If it is empty, {@code exec}
 *     waits without a limit and {@code job run} does not wait
 * @param due the due time of the run to cancel, or empty for the current runs
 * @param ttl the time to live of the lock's session, or empty for the store's default
 * @param killAfter how long the program may keep running after SIGTERM, or empty to let it run for
 *     as long as the lock is held
 * @param program the program to run, and its arguments
 * @param directory the crash directory that the sidecar watches; empty for other actions
 * @param backend the store
 * @param namespace the clients' namespace
 */
record Arguments(
    Action action,
    String name,
    Optional<FencingToken> token,
    boolean force,
    boolean json,
    boolean watch,
    Optional<Integer> minGeneration,
    Optional<Duration> waitTimeout,
    Optional<Instant> due,
    Optional<Duration> ttl,
    Optional<Duration> killAfter,
    List<String> program,
    Optional<Path> directory,
    Backend backend,
    String namespace) {
  private static final String LOCK = "lock/";

  /**
   * Parses a command line.
   *
   * @throws IllegalArgumentException with a message for the user, if it is invalid
   */
  static Arguments parse(CommandLine line, Map<String, String> environment) {
    Parser parser = new Parser(Action.parse(line), new StoreOptions(environment));
    while (line.hasNext()) {
      parser.take(line.next(), line);
    }
    return parser.arguments();
  }

  /** Collects the options while the command line is parsed. */
  private static final class Parser {
    private final Action action;
    private final StoreOptions store;
    private String name = "";
    private Optional<FencingToken> token = Optional.empty();
    private boolean force;
    private boolean json;
    private boolean watch;
    private Optional<Integer> minGeneration = Optional.empty();
    private Optional<Duration> waitTimeout = Optional.empty();
    private Optional<Instant> due = Optional.empty();
    private Optional<Duration> ttl = Optional.empty();
    private Optional<Duration> killAfter = Optional.empty();
    private List<String> program = List.of();
    private Optional<Path> directory = Optional.empty();

    Parser(Action action, StoreOptions store) {
      this.action = action;
      this.store = store;
    }

    void take(String word, CommandLine line) {
      if (word.equals(Invocation.PROGRAM_FOLLOWS) && action == Action.EXEC) {
        program = line.rest();
      } else if (!word.startsWith("-") && action.isNamed() && name.isEmpty()) {
        name =
            action.isForJob() || word.startsWith(LOCK) || word.startsWith("election/")
                ? word
                : LOCK + word;
      } else if (!word.startsWith("-") && action == Action.SIDECAR && directory.isEmpty()) {
        directory = Optional.of(Path.of(word));
      } else if (!store.take(word, line)) {
        takeOwn(word, line);
      }
    }

    private void takeOwn(String option, CommandLine line) {
      if (!option.startsWith("--")) {
        // Do not print the argument, because it may be a misplaced secret.
        throw new IllegalArgumentException("unexpected argument; see --help");
      }
      if (!action.has(option)) {
        throw CommandLine.unknown(option);
      }
      switch (option) {
        case "--token" ->
            token = Optional.of(FencingToken.of(number(option, line, Long.MAX_VALUE)));
        case "--force" -> force = true;
        case "--json" -> json = true;
        case "--watch" -> watch = true;
        case "--to" ->
            minGeneration = Optional.of((int) number(option, line, FencingToken.MAX_GENERATION));
        case "--wait" -> waitTimeout = Optional.of(Durations.parse(option, line.valueOf(option)));
        case "--due" -> due = Optional.of(time(option, line));
        case "--ttl" -> ttl = Optional.of(Durations.parse(option, line.valueOf(option)));
        case "--kill-after" ->
            killAfter = Optional.of(Durations.parse(option, line.valueOf(option)));
        default -> throw CommandLine.unknown(option);
      }
    }

    private static Instant time(String option, CommandLine line) {
      try {
        return Instant.parse(line.valueOf(option));
      } catch (DateTimeParseException e) {
        // Do not print the argument, because it may be a misplaced secret.
        throw new IllegalArgumentException(option + " needs a time such as 2027-01-05T02:00:00Z");
      }
    }

    private static long number(String option, CommandLine line, long max) {
      try {
        long number = Long.parseLong(line.valueOf(option));
        if (number >= 0 && number <= max) {
          return number;
        }
      } catch (NumberFormatException e) {
        // Do not print the argument, because it may be a misplaced secret.
      }
      throw new IllegalArgumentException(option + " needs a number from 0 to " + max);
    }

    Arguments arguments() {
      if (action.isNamed() && name.isEmpty()) {
        throw new IllegalArgumentException("give a name: tenure " + action + " NAME");
      }
      if (action == Action.REVOKE && token.isEmpty()) {
        throw new IllegalArgumentException("give --token, as tenure show prints it");
      }
      if (action == Action.EXEC && program.isEmpty()) {
        throw new IllegalArgumentException("give a program: tenure exec NAME -- PROGRAM");
      }
      if (action == Action.EXEC && !name.startsWith(LOCK)) {
        throw new IllegalArgumentException("exec holds a lock, not an election");
      }
      if (action == Action.SIDECAR && directory.isEmpty()) {
        throw new IllegalArgumentException(
            "give the application's crash directory: tenure sidecar DIR");
      }
      if (action == Action.GENERATION_RAISE && !store.hasNamespace()) {
        // Require an explicit namespace. If the command fell back to the default namespace and the
        // clients use a different namespace, it would report success without raising the clients'
        // generation (the high bits of each fencing token), so their tokens could still repeat.
        throw new IllegalArgumentException(
            "give --namespace, with the clients' namespace: \"default\" if they set none");
      }
      Backend backend = store.backend();
      return new Arguments(
          action,
          name,
          token,
          force,
          json,
          watch,
          minGeneration,
          waitTimeout,
          due,
          ttl,
          killAfter,
          program,
          directory,
          backend,
          store.namespace());
    }
  }

  boolean isLock() {
    return name.startsWith(LOCK);
  }

  /** Returns the lock's name without the {@code lock/} prefix. */
  String lock() {
    return name.substring(LOCK.length());
  }
}
