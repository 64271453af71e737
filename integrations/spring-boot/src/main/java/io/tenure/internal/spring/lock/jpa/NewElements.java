package io.tenure.internal.spring.lock.jpa;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// The entities that a refresh has newly loaded into a collection. The caller may have based a
/// decision on the elements that it had, such as to empty a basket that it has billed.
final class NewElements extends Reservation {
  private final LoadedCollection collection;
  private final Set<Object> elements;

  NewElements(LoadedCollection collection, Set<Object> elements) {
    super("an element of " + collection.name());
    this.collection = collection;
    this.elements = elements;
  }

  @Override
  Predicate<Changes> laterChange(Ban ban, Changes now) {
    long before = count();
    List<Predicate<Changes>> changes =
        elements.stream().map(it -> now.laterChangeOf(it, /* isForVersion= */ false)).toList();
    return later -> count() < before || changes.stream().anyMatch(change -> change.test(later));
  }

  private long count() {
    return collection.entities().filter(elements::contains).count();
  }

  @Override
  boolean isOver() {
    return !collection.context.isEntryFor(collection.owner);
  }
}
