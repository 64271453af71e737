package io.tenure.internal.queue;

import io.tenure.FencingToken;
import java.util.Map;
import java.util.Set;

/// The guards' rows of a service's former division, which the guards admit together with the lease
/// of one opening.
///
/// @param tokens a token for each row. They outlast the opening, so that a transaction that
///   overlaps its end never gives such a row the lease's own token
/// @param isOpening whether the opening still runs
public record FormerRows(Map<String, FencingToken> tokens, boolean isOpening) {
  static final FormerRows NONE = new FormerRows(Map.of(), false);

  /// Returns the rows that a guard has to admit now.
  public Set<String> toAdmit() {
    return isOpening ? tokens.keySet() : Set.of();
  }
}
