package io.tenure.internal.spring.lock.jpa;

import io.tenure.internal.spring.lock.jpa.Elements.Element;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;

/// Compares the loaded collections with their rows, and decides for each one that differs whether
/// it is merged, or the method borrows another, or the call is refused.
final class CollectionRefresh {
  private final RefreshedCall call;
  private final PersistenceContext context;
  private final Set<Object> loaded;
  private final MissingRows missing;
  private final boolean hasNewColumns;

  /// @param loaded all entities that the session had before the refresh
  /// @param hasNewColumns whether an element of a set may have got another hash code
  CollectionRefresh(
      RefreshedCall call, List<Object> loaded, MissingRows missing, boolean hasNewColumns) {
    this.call = call;
    this.context = call.session.getPersistenceContextInternal();
    this.loaded = Values.identities(loaded.stream());
    this.missing = missing;
    this.hasNewColumns = hasNewColumns;
  }

  /// Reading one collection can load others, which are fresh, so the list is complete first.
  void refreshAllOf(List<Object> owners, StoredRows rows) {
    List<LoadedCollection> collections =
        owners.stream()
            .filter(rows::has)
            .flatMap(owner -> LoadedCollection.allOf(call.session, owner).stream())
            .filter(LoadedCollection::hasBeenRead)
            .toList();
    collections.stream()
        .filter(it -> it.persister.isArray())
        .forEach(array -> refuseIfDifferent(array, rows.of(array.owner).copy()));
    List<LoadedCollection> due =
        collections.stream().filter(it -> !it.persister.isArray() && !isLeftAlone(it)).toList();
    StoredCollections stored = StoredCollections.read(call.session, due);
    due.forEach(collection -> refresh(collection, stored.of(collection)));
  }

  /// An array cannot change its size. Nor can it be read again, because Hibernate would put the new
  /// one into the owner. But the owner's copy has it.
  private void refuseIfDifferent(LoadedCollection array, Object copyOfOwner) {
    Object stored = array.persister.getAttributeMapping().getValue(copyOfOwner);
    if (stored == null || Values.isPlaceholder(stored)) {
      return; // With bytecode enhancement, the attribute can be lazy.
    }
    Values rounded = Values.rounded(call.session.getFactory());
    if (!array.elements.match(array.known(), array.elements.in(stored), rounded)) {
      throw call.conflict(array.name());
    }
  }

  private boolean isLeftAlone(LoadedCollection collection) {
    // The cascade of a flush would insert a hidden entity again.
    return isPart(collection)
        && (call.isGuarded || collection.isChanged())
        && !missing.areIn(collection);
  }

  private void refresh(LoadedCollection collection, PersistentCollection<?> rows) {
    boolean isPart = isPart(collection);
    if (agrees(collection, rows)) {
      call.watch.allow(collection.held);
    } else if (staysWithCaller(collection, isPart) && BorrowedCollection.canReplace(collection)) {
      lendInstead(collection, rows, isPart);
    } else if (collection.canBeFilled() && collection.isInUse()) {
      new CollectionMerge(call, collection, rows).apply();
      reserveNewElements(collection);
    } else {
      throw call.conflict(collection.name());
    }
  }

  private boolean isPart(LoadedCollection collection) {
    LoadNotes notes = call.watch.notes;
    String attribute = collection.persister.getAttributeMapping().getAttributeName();
    return notes.hasCuts()
        && Stream.concat(Stream.of(collection.owner), collection.entities())
            .anyMatch(entity -> notes.hasQueryCut(entity, attribute));
  }

  private boolean agrees(LoadedCollection collection, PersistentCollection<?> rows) {
    List<Element> known = collection.known();
    List<Element> stored = collection.elements.copyOf(rows);
    // Rounding is no reason for a conflict, but an unchanged collection gets the stored values.
    boolean hasSameRows =
        collection.elements.match(known, stored, collection.values)
            || (collection.isChanged()
                && collection.elements.match(
                    known, stored, Values.rounded(call.session.getFactory())));
    return hasSameRows && !needsRehash(collection);
  }

  private boolean needsRehash(LoadedCollection collection) {
    return hasNewColumns
        && collection.held instanceof Set<?> set
        && !set.containsAll(new ArrayList<>(set));
  }

  private boolean staysWithCaller(LoadedCollection collection, boolean isPart) {
    return isPart
        || !collection.canBeFilled()
        || (call.isGuarded && !call.arguments.containOrCapture(collection.held));
  }

  private void lendInstead(
      LoadedCollection collection, PersistentCollection<?> rows, boolean isPart) {
    if (missing.areIn(collection)) {
      missing.returnAfterCall();
    }
    BorrowedCollection borrowed = new BorrowedCollection(call.watch, collection, rows);
    call.lend(borrowed);
    if (isPart
        && !call.isGuarded
        && borrowed.hasMoreRows()
        && call.arguments.containOrCapture(collection.owner)) {
      String reason =
          "a query has fetched only a part of %s, so Tenure cannot tell whether the method means that part or all: pass the id instead of the entity, or pass the elements"
              .formatted(collection.name());
      borrowed.forbidReading(call.settings.refusal().apply(reason));
    }
  }

  private void reserveNewElements(LoadedCollection collection) {
    Set<Object> added =
        Values.identities(collection.entities().filter(it -> !loaded.contains(it) && hasRow(it)));
    if (!added.isEmpty()) {
      call.reserve(new NewElements(collection, added));
    }
  }

  private boolean hasRow(Object entity) {
    EntityEntry entry = context.getEntry(entity);
    return entry != null && entry.isExistsInDatabase();
  }
}
