package io.tenure.cli;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Reads the arguments of a command line one by one. An option's value is the next argument, or
 * follows an equals sign.
 */
public final class CommandLine {
  private static final String OPTION = "--";

  private final Deque<String> left;

  /**
   * The most recently read argument. For {@code --option=value}, this field holds {@code --option},
   * and {@link #attached} holds the value until it is read.
   */
  private String last = "";

  private Optional<String> attached = Optional.empty();

  /**
   * Creates a reader for a program's arguments.
   *
   * @param words the arguments
   */
  public CommandLine(String... words) {
    left = new ArrayDeque<>(Arrays.asList(words));
  }

  /**
   * Tells whether there is another argument.
   *
   * @return false at the end
   * @throws IllegalArgumentException if the previous option was given a value but takes none
   */
  public boolean hasNext() {
    if (attached.isPresent()) {
      throw new IllegalArgumentException("the option " + last + " takes no value");
    }
    return !left.isEmpty();
  }

  /**
   * Reads an argument.
   *
   * @return the next argument; for {@code --option=value}, only the part before the equals sign
   * @throws java.util.NoSuchElementException if there is none
   */
  public String next() {
    String word = left.pop();
    int equals = word.startsWith(OPTION) ? word.indexOf('=') : -1;
    attached = equals < 0 ? Optional.empty() : Optional.of(word.substring(equals + 1));
    last = equals < 0 ? word : word.substring(0, equals);
    return last;
  }

  /**
   * Reads the value of an option.
   *
   * @param option the option
   * @return its value
   * @throws IllegalArgumentException if there is none
   */
  public String valueOf(String option) {
    String value = attached.orElseGet(left::poll);
    attached = Optional.empty();
    if (value == null) {
      throw new IllegalArgumentException("the option " + option + " needs a value after it");
    }
    return value;
  }

  /** Returns all remaining arguments unchanged. */
  List<String> rest() {
    List<String> rest = List.copyOf(left);
    left.clear();
    return rest;
  }

  /**
   * Creates the exception for an unknown option. Its message omits the part after an equals sign,
   * which may be a secret.
   *
   * @param option the option
   * @return the exception to throw
   */
  public static IllegalArgumentException unknown(String option) {
    return new IllegalArgumentException(
        "there is no option '" + option.split("=", 2)[0] + "'; see --help");
  }
}
