package io.tenure.internal.spring.lock.jpa;

import java.util.List;
import java.util.Optional;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/// Gives an entity the columns that a rival has changed, and keeps the caller's unflushed changes.
/// Each property counts as a whole, even an embeddable.
///
/// `EntityManager.refresh` is not usable here. It discards changes, also those of children. It
/// loads lazy collections, whose cascade then undoes the removal of a child. And a missing row
/// marks the transaction for a rollback.
final class EntityMerge {
  private final RefreshedCall call;
  private final SessionFactoryImplementor factory;
  private final Values values;
  private final Object entity;
  private final EntityEntry entry;
  private final EntityPersister persister;
  private final Type[] types;
  private final StoredRows.Row row;
  private final boolean isReadOnly;

  private final Object[] own;
  private final Object[] stored;

  /// What the session has last read or written. The merge updates this very array.
  private final @Nullable Object[] known;

  /// False for a read-only entity without a note, whose present values have to stand in.
  private final boolean isKnown;

  /// The properties whose columns differ from what the session knows.
  private final List<Integer> differing;

  /// Those that differ by more than a column's rounding of the session's own write.
  private final List<Integer> rivals;

  /// The properties that the caller has changed.
  private final List<Integer> callers;

  EntityMerge(RefreshedCall call, Object entity, StoredRows.Row row) {
    this.call = call;
    this.factory = call.session.getFactory();
    this.values = Values.exact(factory);
    this.entity = entity;
    this.entry = call.session.getPersistenceContextInternal().getEntry(entity);
    this.persister = entry.getPersister();
    this.types = persister.getPropertyTypes();
    this.row = row;
    this.isReadOnly = entry.getLoadedState() == null;
    this.own = persister.getValues(entity);
    this.stored = row.state().toArray();

    Optional<Object[]> state =
        isReadOnly ? call.watch.notes.stateOf(entity) : Optional.of(entry.getLoadedState());
    this.isKnown = state.isPresent();
    this.known = state.orElseGet(own::clone);
    this.differing =
        isKnown || !looksLikeCopy() ? values.differences(types, known, stored) : List.of();
    this.rivals =
        differing.stream().filter(i -> !Values.isLarge(stored[i]) && !isRounded(i)).toList();
    this.callers = differing.isEmpty() ? List.of() : values.differences(types, known, own);
  }

  /// A `@PostLoad` may have changed the values of both.
  private boolean looksLikeCopy() {
    return values.differences(types, own, persister.getValues(row.copy())).isEmpty();
  }

  private boolean isRounded(int property) {
    return Values.rounded(factory).isSame(types[property], known[property], stored[property]);
  }

  boolean isNeeded() {
    return !differing.isEmpty() || hasVersionMoved();
  }

  boolean hasRival() {
    return !rivals.isEmpty();
  }

  private boolean hasVersionMoved() {
    return !isReadOnly
        && persister.isVersioned()
        && !persister.getVersionType().isSame(entry.getVersion(), row.version());
  }

  /// Throws if both the caller and a rival have changed a property.
  void refuseConflicts() {
    if (isReadOnly || !hasRival() || Changes.isLockedByTransaction(entry)) {
      return;
    }
    Values rounded = Values.rounded(factory);
    for (int i : callers) {
      if (rounded.showsAWriter(persister.getAttributeMapping(i), types[i], known[i], stored[i])
          && values.isConflict(types[i], own[i], stored[i])
          && !mirrorsBulkUpdate(i)) {
        throw call.conflict(nameOf(i));
      }
    }
  }

  /// An application may repeat its own bulk update in memory. But two equal values can also be two
  /// deposits, so this needs a version that a rival would have raised.
  private boolean mirrorsBulkUpdate(int i) {
    return persister.isVersioned()
        && persister.getPropertyVersionability()[i]
        && !hasVersionMoved()
        && Values.rounded(factory).isSame(types[i], own[i], stored[i]);
  }

  void apply() {
    if (isReadOnly && !call.settings.isIntended() && mayLoseChangeInMemory()) {
      call.warn(
          "the refresh has overwritten a value of a read-only %s that was loaded before the lock. If the caller has changed that value in memory, its change is lost: change a copy, or load the entity after the call"
              .formatted(persister.getEntityName()));
    }
    // With its old version, Hibernate itself fails a change that the caller has made.
    boolean keepsVersion =
        hasVersionMoved() && (call.isGuarded || new Changes(call.session).raiseVersionOf(entity));
    List<Integer> kept = callers.stream().filter(i -> !(isReadOnly && rivals.contains(i))).toList();
    for (int i : differing) {
      if (!(keepsVersion && i == MovedVersion.positionIn(persister)) && !isOwnMutableValue(i)) {
        adopt(i, /* isInPlace= */ !kept.contains(i));
      }
    }
    if (hasRival()) {
      // As after a load, the callback sees the row's values.
      kept.forEach(i -> persister.setValue(entity, i, types[i].deepCopy(known[i], factory)));
      factory.getEventEngine().getCallbackRegistry().postLoad(entity);
    }
    kept.forEach(i -> persister.setValue(entity, i, own[i]));
    if (hasVersionMoved() && !keepsVersion) {
      MovedVersion.giveTo(call, entity, row.version());
    }
  }

  /// The caller may have changed a read-only entity in memory, for example to mask a value.
  private boolean mayLoseChangeInMemory() {
    return isKnown ? callers.stream().anyMatch(rivals::contains) : hasRival();
  }

  /// The caller may hold a value whose column has only another form of it, as with JSON.
  private boolean isOwnMutableValue(int i) {
    return types[i].isMutable() && !types[i].isComponentType() && isRounded(i);
  }

  private void adopt(int i, boolean isInPlace) {
    Object fresh = new Adoption(call.session, isInPlace).of(types[i], stored[i], own[i]);
    known[i] = types[i].deepCopy(fresh, factory);
    persister.setValue(entity, i, fresh);
    if (isInPlace && !isReadOnly && own[i] != fresh) {
      call.watch.forbidChangeOfValue(own[i], types[i], nameOf(i));
    }
  }

  private String nameOf(int property) {
    return persister.getEntityName() + "." + persister.getPropertyNames()[property];
  }
}
