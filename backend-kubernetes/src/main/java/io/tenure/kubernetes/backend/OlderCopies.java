package io.tenure.kubernetes.backend;

import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Detects that the store's Lease was overwritten with an older copy, for example by a backup tool.
 * The Lease's resource version still grows in that case, but the numbers inside it go backwards.
 */
final class OlderCopies {
  private OlderCopies() {}

  /** Compares two states of the Lease, and returns the annotation that has gone back, if any. */
  static Optional<String> find(Annotations earlier, Annotations later) {
    return Stream.concat(earlier.texts().keySet().stream(), later.texts().keySet().stream())
        .filter(name -> !Objects.equals(earlier.texts().get(name), later.texts().get(name)))
        .filter(name -> name.startsWith(Keys.QUEUE_PREFIX) || name.startsWith(Keys.CELL_PREFIX))
        .filter(name -> later.number(name) < earlier.number(name) || cameBack(name, earlier, later))
        .findFirst();
  }

  /**
   * Returns whether a removed entry has reappeared. Another client may have changed the restored
   * queue since, which hides the queue's old number. But a new entry always has a greater number
   * than its queue had before, so an unknown entry with a lower number must be a restored entry.
   */
  private static boolean cameBack(String name, Annotations earlier, Annotations later) {
    if (!name.startsWith(Keys.QUEUE_PREFIX)) {
      return false;
    }
    Set<Long> known = earlier.entryNumbers(name);
    long last = earlier.number(name);
    return later.entryNumbers(name).stream().anyMatch(one -> one <= last && !known.contains(one));
  }
}
