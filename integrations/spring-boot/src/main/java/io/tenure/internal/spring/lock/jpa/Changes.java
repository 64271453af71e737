package io.tenure.internal.spring.lock.jpa;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/// The unflushed changes of a session. An instance serves one moment, because it looks for orphans
/// only once.
final class Changes {
  private final SessionImplementor session;
  private final PersistenceContext context;
  private final Values values;
  private @Nullable Set<Object> orphans;

  Changes(SessionImplementor session) {
    this.session = session;
    this.context = session.getPersistenceContextInternal();
    this.values = Values.exact(session.getFactory());
  }

  /// Nobody else can have changed a row that this transaction has written or locked.
  static boolean isLockedByTransaction(EntityEntry entry) {
    return entry.getLockMode().greaterThan(LockMode.OPTIMISTIC_FORCE_INCREMENT);
  }

  /// Returns whether an entity has left the session, or will with the next flush.
  boolean remove(Object entity) {
    return !isManaged(entity) || orphans().contains(entity);
  }

  boolean raiseVersionOf(Object entity) {
    return isChanged(entity, /* isForVersion= */ true);
  }

  /// Returns what tells whether a later moment has other changes to an entity than this one.
  ///
  /// @param isForVersion whether only those changes count that raise the version
  Predicate<Changes> laterChangeOf(Object entity, boolean isForVersion) {
    if (remove(entity)) {
      return _ -> false;
    }
    EntityPersister persister = context.getEntry(entity).getPersister();
    Type[] types = persister.getPropertyTypes();
    Object[] own = persister.getValues(entity);
    List<Predicate<@Nullable Object>> properties =
        IntStream.range(0, types.length).mapToObj(i -> laterChangeOf(types[i], own[i])).toList();
    List<BooleanSupplier> collections =
        LoadedCollection.inUseBy(session, entity).map(LoadedCollection::laterChange).toList();
    BooleanSupplier differs =
        () -> {
          Object[] now = persister.getValues(entity);
          return IntStream.range(0, now.length).anyMatch(i -> properties.get(i).test(now[i]))
              || collections.stream().anyMatch(BooleanSupplier::getAsBoolean);
        };
    return later ->
        later.orphans().contains(entity)
            || (later.isChanged(entity, isForVersion)
                && (!isManaged(entity) || differs.getAsBoolean()));
  }

  private Predicate<@Nullable Object> laterChangeOf(Type type, @Nullable Object value) {
    // A merge replaces an unsaved entity or a new collection with a copy, which is no change.
    if (isUnsaved(type, value)) {
      return now -> now == null || (now != value && isUnsaved(type, now));
    }
    if (type.isCollectionType()) {
      return now -> now != value;
    }
    Object before = values.copy(type, value);
    return now -> !values.isSame(type, before, now);
  }

  private boolean isUnsaved(Type type, @Nullable Object value) {
    if (value == null || Values.isPlaceholder(value)) {
      return false;
    }
    return type.isEntityType()
        ? Hibernate.isInitialized(value) && !context.isEntryFor(Hibernate.unproxy(value))
        : type.isCollectionType() && !(value instanceof PersistentCollection);
  }

  private boolean isManaged(Object entity) {
    EntityEntry entry = context.getEntry(entity);
    return entry != null
        && (entry.getStatus() == Status.MANAGED || entry.getStatus() == Status.READ_ONLY);
  }

  private boolean isChanged(Object entity, boolean isForVersion) {
    EntityEntry entry = context.getEntry(entity);
    if (entry == null || entry.getLoadedState() == null) {
      return false;
    }
    Object[] known = entry.getLoadedState();
    EntityPersister persister = entry.getPersister();
    Type[] types = persister.getPropertyTypes();
    boolean[] raisesVersion = persister.getPropertyVersionability();
    Object[] own = persister.getValues(entity);
    return entry.getStatus() == Status.DELETED
        || dirtyProperties(entity, entry)
            .filter(i -> !isForVersion || raisesVersion[i])
            .anyMatch(i -> !values.isSame(types[i], known[i], own[i]))
        || IntStream.range(0, types.length)
            .filter(i -> raisesVersion[i])
            .anyMatch(i -> hasChangedCollection(entity, types[i], known[i], own[i]));
  }

  /// Returns what a flush would write, which includes each mutable value without `equals`.
  private IntStream dirtyProperties(Object entity, EntityEntry entry) {
    EntityPersister persister = entry.getPersister();
    Type[] types = persister.getPropertyTypes();
    Object[] known = entry.getLoadedState();
    Object[] own = persister.getValues(entity);
    // Before the cascade, Hibernate 7 overlooks an unsaved entity, and Hibernate 6.6 throws.
    int[] unsaved =
        IntStream.range(0, types.length)
            .filter(i -> types[i].isEntityType() && own[i] != known[i])
            .filter(i -> isUnsaved(types[i], own[i]))
            .toArray();
    IntStream.of(unsaved).forEach(i -> own[i] = known[i]);
    int[] dirty = persister.findDirty(own, known, entity, session);
    return IntStream.concat(
        IntStream.of(unsaved).filter(i -> persister.getPropertyUpdateability()[i]),
        dirty == null ? IntStream.empty() : IntStream.of(dirty));
  }

  private boolean hasChangedCollection(
      Object entity, Type type, @Nullable Object known, @Nullable Object own) {
    boolean isReplaced = type.isCollectionType() && own != known && !Values.isPlaceholder(known);
    return isReplaced
        || LoadedCollection.in(session, entity, type, own).anyMatch(LoadedCollection::isChanged);
  }

  /// Returns the entities that the next flush deletes because they have left their collections.
  private Set<Object> orphans() {
    if (orphans == null) {
      List<Object> found = new ArrayList<>();
      context.forEachCollectionEntry(
          (collection, entry) -> {
            CollectionPersister role = entry.getLoadedPersister();
            if (collection.isDirty()
                && collection.wasInitialized()
                && role != null
                && role.hasOrphanDelete()) {
              Set<Object> kept = Values.identities(Values.loaded(Elements.valuesIn(collection)));
              Values.loaded(Elements.valuesIn(entry.getSnapshot()))
                  .filter(child -> !kept.contains(child))
                  .forEach(found::add);
            }
          },
          /* concurrent= */ false);
      orphans = Values.identities(found.stream());
    }
    return orphans;
  }
}
