package io.tenure.internal.queue;

import io.tenure.Lease;
import java.util.List;

/**
 * Shows only some names of a lease, so that a guard checks only those. It ends with the whole
 * lease, and closing it releases all names. It is thread-safe.
 */
public record LeasePart(Lease whole, List<String> names) implements LeaseView {
  @Override
  public String name() {
    return String.join(Contender.Terms.SEPARATOR, names);
  }

  @Override
  public String toString() {
    return whole.toString();
  }
}
