package io.tenure.fencing;

import java.util.List;
import java.util.regex.Pattern;

/// SQL whose parameters stand for the values of an [AdmissionRequest]. To build it takes longer
/// than to send it, so a guard keeps those that each transaction needs.
///
/// @param text the statements, with a question mark for each parameter
/// @param parameters the names of the parameters, in their order
record NamedSql(String text, List<String> parameters) {
  private static final Pattern PARAMETER =
      Pattern.compile(":(resource|token|exclusive|sequence|idle_millis)");

  /// Reads statements with parameters such as `:token`.
  static NamedSql of(String sql) {
    return new NamedSql(
        PARAMETER.matcher(sql).replaceAll("?"),
        PARAMETER.matcher(sql).results().map(found -> found.group(1)).toList());
  }
}
