package io.tenure.internal.spring.lock.jpa;

import io.tenure.internal.spring.lock.jpa.Elements.Element;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.ObjectOptimisticLockingFailureException;

/// A whole collection that takes the place of the caller's while a call runs. Afterwards the caller
/// has its own again, with the method's changes to the elements that it knows.
///
/// The borrowed collection is lazy, because the cascade of a loaded one would undo the removal of a
/// child.
final class BorrowedCollection implements Loan {
  private final Watch watch;
  private final LoadedCollection collection;
  private final Elements elements;
  private final PluralAttributeMapping attribute;
  private final PersistentCollection<?> held;
  private final PersistentCollection<?> borrowed;
  private final List<Element> known;
  private final List<Element> stored;

  /// The refusal if the method must not read the collection.
  private @Nullable String ambiguity;

  private boolean hasMethodReturned;

  /// Puts the borrowed collection into the owner.
  BorrowedCollection(Watch watch, LoadedCollection collection, PersistentCollection<?> rows) {
    this.watch = watch;
    this.collection = collection;
    this.elements = collection.elements;
    this.attribute = collection.persister.getAttributeMapping();
    this.held = collection.held;
    this.borrowed = collection.newLazyCollection();
    this.known = collection.known();
    this.stored = elements.copyOf(rows);
    replace(held, borrowed);
    forbidChange(held);
  }

  /// That is not possible inside an embeddable.
  static boolean canReplace(LoadedCollection collection) {
    PluralAttributeMapping attribute = collection.persister.getAttributeMapping();
    return !collection.isChanged()
        && attribute
            .getDeclaringType()
            .getJavaType()
            .getJavaTypeClass()
            .isInstance(collection.owner)
        && attribute.getValue(collection.owner) == collection.held;
  }

  boolean hasMoreRows() {
    return stored.size() > known.size();
  }

  /// A flush fails too, because it precedes the method's bulk delete.
  void forbidReading(String refusal) {
    ambiguity = refusal;
    watch.forbid(this, borrowed::wasInitialized, refusal);
  }

  @Override
  public boolean isChanged() {
    return isTracked() && (borrowed.isDirty() || differsFromRows());
  }

  private boolean differsFromRows() {
    return borrowed.wasInitialized()
        && !elements.match(stored, elements.copyOf(borrowed), collection.values);
  }

  private boolean isTracked() {
    return collection.context.getCollectionEntry(borrowed) != null;
  }

  @Override
  public void settle() {
    if (ambiguity != null && borrowed.wasInitialized()) {
      throw new ObjectOptimisticLockingFailureException(ambiguity, null);
    }
    watch.allow(this);
    // The method's result may refer to the collection, which cannot be loaded later.
    if (isTracked()) {
      borrowed.forceInitialization();
    }
    hasMethodReturned = true;
  }

  @Override
  public void takeBack() {
    if (attribute.getValue(collection.owner) != borrowed) {
      return; // The method has replaced the collection.
    }
    if (!isTracked()) {
      attribute.setValue(collection.owner, held);
      return;
    }
    watch.outdated.add(collection.owner);
    if (held.isDirty() || (hasUnflushedChanges() && !hasMethodReturned)) {
      watch.forbidChange(borrowed, collection.name(), () -> true);
      return;
    }
    if (!isChanged()) {
      replace(borrowed, held);
    } else if (canPartTakeChanges()) {
      moveChangesToCaller();
    } else {
      return; // The caller keeps the whole.
    }
    forbidChange(borrowed);
    if (canCallerChangeItsOwn()) {
      watch.allow(held);
    } else {
      forbidChange(held);
    }
  }

  /// A value that is changed in place does not make its collection dirty.
  private boolean hasUnflushedChanges() {
    Object flushed = borrowed.getStoredSnapshot();
    return borrowed.isDirty()
        || (flushed != null
            && !elements.match(elements.in(flushed), elements.copyOf(borrowed), collection.values));
  }

  /// Without a transaction, the changes are still unflushed. Unless the elements own the rows,
  /// Hibernate might then write the part as a whole.
  private boolean canPartTakeChanges() {
    return isWrittenByElement() && (!hasUnflushedChanges() || collection.persister.isInverse());
  }

  private boolean isWrittenByElement() {
    return collection.canBeFilled()
        && (held instanceof Map
            || (elements.type.isEntityType() && !collection.persister.hasIndex()));
  }

  /// What the method has not flushed becomes an unflushed change of the caller's collection.
  private void moveChangesToCaller() {
    List<Element> now = elements.in(borrowed);
    Object snapshot = borrowed.getStoredSnapshot();
    List<Element> flushed = borrowed.isDirty() && snapshot != null ? elements.in(snapshot) : now;
    Set<@Nullable Object> unseen = new HashSet<>();
    stored.forEach(element -> unseen.add(element.key()));
    known.forEach(element -> unseen.remove(element.key()));
    Elements.Pool removed = elements.pool(flushed, collection.values);
    now.stream().filter(it -> removed.take(it).isEmpty()).forEach(it -> unseen.remove(it.key()));
    removed.rest().forEach(element -> unseen.remove(element.key()));

    // Hibernate takes its snapshot when the collection is registered.
    collection.fill(flushed.stream().filter(it -> !unseen.contains(it.key())).toList());
    held.clearDirty();
    replace(borrowed, held);
    if (borrowed.isDirty()) {
      collection.fill(now.stream().filter(it -> !unseen.contains(it.key())).toList());
      borrowed.clearDirty();
    }
  }

  /// Hibernate may write a changed list as a whole, and so delete the rows that it lacks.
  private boolean canCallerChangeItsOwn() {
    return collection.persister.isInverse()
        || !(held instanceof List)
        || elements.match(known, stored, Values.rounded(collection.session.getFactory()));
  }

  private void forbidChange(PersistentCollection<?> target) {
    if (elements.type.isMutable() && target.wasInitialized()) {
      List<Element> before = elements.copyOf(target);
      watch.forbidChange(
          target,
          collection.name(),
          () -> !elements.match(before, elements.copyOf(target), collection.values));
    } else {
      watch.forbidChange(target, collection.name(), target::isDirty);
    }
  }

  private void replace(PersistentCollection<?> old, PersistentCollection<?> next) {
    attribute.setValue(collection.owner, next);
    collection.unregister(old);
    collection.register(next);
    Object[] state = collection.context.getEntry(collection.owner).getLoadedState();
    if (state != null) {
      state[attribute.getStateArrayPosition()] = next;
    }
  }
}
