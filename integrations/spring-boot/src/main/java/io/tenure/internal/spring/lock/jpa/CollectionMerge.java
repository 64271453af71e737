package io.tenure.internal.spring.lock.jpa;

import io.tenure.internal.spring.lock.jpa.Elements.Element;
import io.tenure.internal.spring.lock.jpa.Elements.Pool;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.hibernate.collection.spi.PersistentCollection;

/// Gives a whole collection its rows, with the caller's unflushed additions and removals. It works
/// in place, and keeps each unchanged element, because the application may hold them.
final class CollectionMerge {
  private final RefreshedCall call;
  private final LoadedCollection collection;
  private final Elements elements;
  private final boolean isChanged;
  private final List<Element> stored;

  /// The result.
  private final List<Element> merged = new ArrayList<>();

  /// What the caller has removed, and the rows no longer have either.
  private final List<Element> removedTwice;

  /// What the caller has kept, and the rows no longer have.
  private final List<Element> dropped;

  CollectionMerge(RefreshedCall call, LoadedCollection collection, PersistentCollection<?> rows) {
    this.call = call;
    this.collection = collection;
    this.elements = collection.elements;
    this.isChanged = collection.isChanged();
    this.stored = elements.in(rows);

    List<Element> own = elements.in(collection.held);
    Pool known = elements.pool(collection.known(), collection.values);
    List<Element> added = own.stream().filter(element -> known.take(element).isEmpty()).toList();
    Pool removed = elements.pool(known.rest(), Values.rounded(call.session.getFactory()));
    Pool unmatched = elements.pool(own, collection.values);
    for (Element row : stored) {
      if (removed.take(row).isEmpty()) {
        merged.add(unmatched.take(row).orElse(row));
      }
    }
    // An entity that the caller has added may have its row already.
    Set<Object> present = Values.identities(merged.stream());
    added.stream()
        .filter(element -> !(elements.type.isEntityType() && present.contains(element)))
        .forEach(merged::add);

    Set<Object> additions = Values.identities(added.stream());
    this.removedTwice = removed.rest();
    this.dropped = unmatched.rest().stream().filter(it -> !additions.contains(it)).toList();
  }

  /// Throws, and changes nothing, if the caller and a rival have changed the same thing.
  void apply() {
    if (isConflict()) {
      throw call.conflict(collection.name());
    }
    for (Element element : dropped) {
      call.watch.forbidChangeOfValue(element.value(), elements.type, collection.name());
    }
    PersistentCollection<?> held = collection.held;
    // Hibernate takes its snapshot from the collection itself.
    collection.fill(stored);
    collection.context.getCollectionEntry(held).postInitialize(held, collection.session);
    collection.fill(merged);
    if (!isChanged) {
      held.clearDirty();
    }
  }

  private boolean isConflict() {
    boolean hasIndex = collection.persister.hasIndex();
    boolean mayHaveMovedIndexes = isChanged && hasIndex && collection.held instanceof List;
    // To change a value is to remove it, and to add another.
    boolean hasChangedValueTwice = !elements.type.isEntityType() && !removedTwice.isEmpty();
    boolean hasKeyTwice =
        hasIndex && merged.stream().map(Element::key).distinct().count() < merged.size();
    return mayHaveMovedIndexes || hasChangedValueTwice || hasKeyTwice;
  }
}
