package io.tenure.internal.spring.lock;

import java.util.Collection;
import java.util.List;

/**
 * The sorted lock names of one call.
 *
 * @param locked the names that the call locks
 * @param shown the names of the lease that the method sees. They leave out the elements of a list
 *     for which other stores or older replicas lock only the text, so that the method's own guards
 *     get the same name everywhere
 * @param redundant the texts of short lists whose elements are all locked. They only exclude the
 *     oldest replicas, so they are not fenced, and a nested call that holds its other names skips
 *     them
 */
record CallNames(List<String> locked, List<String> shown, List<String> redundant) {
  static CallNames of(Collection<String> names) {
    List<String> all = List.copyOf(names);
    return new CallNames(all, all, List.of());
  }
}
