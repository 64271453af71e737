package io.tenure.cli;

import com.google.gson.GsonBuilder;
import java.util.List;
import java.util.Optional;

/**
 * What a command prints.
 *
 * @param lines the human-readable output
 * @param json the same information as lists, maps, strings and numbers, for {@code --json}
 * @param remark a hint that is printed only at a terminal
 * @param warning a warning for standard error
 * @param isDone false if the exit code has to show a failure
 */
record Answer(
    List<String> lines,
    Object json,
    Optional<String> remark,
    Optional<String> warning,
    boolean isDone) {
  Answer(List<String> lines, Object json) {
    this(lines, json, Optional.empty());
  }

  Answer(List<String> lines, Object json, Optional<String> remark) {
    this(lines, json, remark, Optional.empty(), true);
  }

  Answer withWarning(String sentence) {
    return new Answer(lines, json, remark, Optional.of(sentence), isDone);
  }

  Answer notDone() {
    return new Answer(lines, json, remark, warning, false);
  }

  static String toJson(Object value) {
    return new GsonBuilder().disableHtmlEscaping().create().toJson(value);
  }
}
