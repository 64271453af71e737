package io.tenure.cli;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The CLI's subcommands, each with the words that select it and the options that it accepts. */
enum Action {
  STATUS("status", false, "--json", "--watch"),
  LIST("list", false, "--json"),
  SHOW("show", true, "--json"),
  REVOKE("revoke", true, "--token", "--force", "--json"),
  GENERATION_SHOW("generation show", false, "--json"),
  GENERATION_RAISE("generation raise", false, "--to", "--json"),
  JOB_RUN("job run", true, "--wait", "--json"),
  JOB_PAUSE("job pause", true, "--json"),
  JOB_RESUME("job resume", true, "--json"),
  JOB_CANCEL("job cancel", true, "--due", "--json"),
  JOB_RESET("job reset", true, "--json"),
  JOB_REMOVE("job remove", true, "--json"),
  EXEC("exec", true, "--wait", "--ttl", "--kill-after"),
  SIDECAR("sidecar", false);

  private final String words;
  private final boolean named;
  private final Set<String> options;

  Action(String words, boolean named, String... options) {
    this.words = words;
    this.named = named;
    this.options = Set.of(options);
  }

  /** Returns whether the subcommand takes the name of a lock, an election or a job. */
  boolean isNamed() {
    return named;
  }

  /**
   * Returns whether the subcommand takes a job's name, which has no {@code lock/} or {@code
   * election/} prefix.
   */
  boolean isForJob() {
    return first().equals("job");
  }

  Set<String> options() {
    return options;
  }

  boolean has(String option) {
    return options.contains(option);
  }

  /**
   * Reads the first words of a command line.
   *
   * @throws IllegalArgumentException if the words name no subcommand
   */
  static Action parse(CommandLine line) {
    String first = line.next();
    List<Action> actions =
        Arrays.stream(values()).filter(action -> action.first().equals(first)).toList();
    if (actions.isEmpty()) {
      // Quote the word only if it looks like a command, because anything else may be a misplaced
      // secret.
      String word = first.matches("[A-Za-z-]{1,20}") ? " '" + first + "'" : "";
      throw new IllegalArgumentException("unknown command" + word + "; see --help");
    }
    if (actions.size() == 1) {
      return actions.get(0);
    }
    String both = first + " " + (line.hasNext() ? line.next() : "");
    return actions.stream()
        .filter(action -> action.words.equals(both))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "missing or unknown action: use "
                        + actions.stream()
                            .map(Action::toString)
                            .collect(Collectors.joining(" or "))));
  }

  private String first() {
    return words.split(" ")[0];
  }

  @Override
  public String toString() {
    return words;
  }
}
