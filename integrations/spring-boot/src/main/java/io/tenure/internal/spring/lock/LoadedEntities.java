package io.tenure.internal.spring.lock;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.bytecode.enhance.spi.interceptor.LazyAttributeLoadingInterceptor;
import org.hibernate.bytecode.spi.BytecodeEnhancementMetadata;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.internal.EvictVisitor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.property.access.internal.PropertyAccessStrategyBackRefImpl;
import org.hibernate.type.CollectionType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Refreshes the entities that Hibernate has loaded before a lock was taken. Hibernate would
 * otherwise give the locked method those stale copies, even for a new query. Nothing is flushed,
 * and no unflushed change is lost. Each object that the application may hold stays the one that
 * Hibernate tracks, or becomes one of the {@link Leftovers}. The class is loaded only with
 * Hibernate and spring-orm.
 */
final class LoadedEntities {
  /** Above this number, the queries of a refresh are worth a warning. */
  private static final int MANY = 200;

  private final EventSource session;
  private final PersistenceContext context;
  private final Leftovers leftovers;

  /** A property of an entity or of one of its embeddables. */
  record Part(Type type, Object value) {}

  private LoadedEntities(EventSource session) {
    this.session = session;
    this.context = session.getPersistenceContextInternal();
    this.leftovers = new Leftovers(session);
  }

  /** Returns the sessions that a transaction or open-in-view has bound to this thread. */
  static List<SessionImplementor> boundSessions() {
    List<SessionImplementor> sessions = new ArrayList<>();
    for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
      if (resource instanceof EntityManagerHolder holder
          && holder.getEntityManager().getDelegate() instanceof SessionImplementor session) {
        sessions.add(session);
      }
    }
    return sessions;
  }

  static void refresh(Consumer<String> warnings) {
    boundSessions()
        .forEach(session -> new LoadedEntities(session.asEventSource()).refreshAll(warnings));
  }

  private void refreshAll(Consumer<String> warnings) {
    List<Object> loaded =
        Stream.of(context.reentrantSafeEntityEntries())
            .map(Map.Entry::getKey)
            .filter(Hibernate::isInitialized)
            .filter(this::hasRow)
            .toList();
    if (loaded.size() > MANY) {
      warnings.accept(
          "more than %d entities were loaded before the lock, and each is read again: load them after the lock, or clear the EntityManager between calls"
              .formatted(MANY));
    }
    List<Object> unchanged = new ArrayList<>();
    List<LoadedCollection> refreshable = new ArrayList<>();
    List<LoadedCollection> stale = new ArrayList<>();
    for (Object entity : loaded) {
      if (isChanged(entity)) {
        warnings.accept(
            "a %s has unflushed changes from before the lock, so it is not refreshed and may overwrite the previous holder's update: make such changes inside the locked method"
                .formatted(context.getEntry(entity).getPersister().getEntityName()));
      } else {
        unchanged.add(entity);
      }
      for (LoadedCollection collection : collections(entity)) {
        if (!collection.isRefreshable()) {
          warnings.accept(
              "%s was loaded before the lock, and is not refreshed because it is an array or has @CollectionId: load it inside the locked method"
                  .formatted(collection.role()));
        }
        (collection.isRefreshable() && !collection.isChanged() ? refreshable : stale)
            .add(collection);
      }
    }
    // The cascade of a stale collection would insert a detached child again.
    Set<Object> staysAttached =
        identities(
            stale.stream()
                .flatMap(LoadedCollection::elements)
                .filter(Hibernate::isInitialized)
                .map(Hibernate::unproxy));
    for (Object entity : unchanged) {
      EntityEntry entry = context.getEntry(entity);
      if (!staysAttached.contains(entity)
          || entry.getPersister().getDatabaseSnapshot(entry.getId(), session) != null) {
        reload(entity, entry);
      }
    }
    refreshable.forEach(collection -> collection.refresh(leftovers));
  }

  private boolean hasRow(Object entity) {
    EntityEntry entry = context.getEntry(entity);
    return entry != null
        && entry.isExistsInDatabase()
        && (entry.getStatus() == Status.MANAGED || entry.getStatus() == Status.READ_ONLY);
  }

  /**
   * Reads an entity's row into the same instance, or detaches the entity if the row is gone. The
   * collections stay in the session, so Hibernate assigns the same ones again.
   *
   * <p>{@code EntityManager.refresh} is not usable here. It cascades to children and discards their
   * changes. It loads lazy collections, whose cascade then silently undoes the removal of a child.
   * And a missing row marks the transaction for a rollback.
   */
  private void reload(Object entity, EntityEntry entry) {
    EntityPersister persister = entry.getPersister();
    boolean isReadOnly = entry.getStatus() == Status.READ_ONLY || !persister.isMutable();
    LockMode lockMode = entry.getLockMode();
    Object[] before = persister.getValues(entity);
    context.removeEntityHolder(entry.getEntityKey());
    context.removeEntry(entity);
    BytecodeEnhancementMetadata enhancement = persister.getBytecodeEnhancementMetadata();
    if (enhancement.isEnhancedForLazyLoading()) {
      Optional.ofNullable(enhancement.extractInterceptor(entity))
          .ifPresent(LazyAttributeLoadingInterceptor::clearInitializedLazyFields);
    }
    if (persister.load(entry.getId(), entity, LockMode.READ, session) == null) {
      new EvictVisitor(session, entity).process(entity, persister);
      leftovers.watchEntity(entity, persister);
      return;
    }
    Type[] types = persister.getPropertyTypes();
    for (int i = 0; i < types.length; i++) {
      if (isMutable(types[i], before[i])) {
        String name = persister.getEntityName() + "." + persister.getPropertyNames()[i];
        Object fresh = persister.getValue(entity, i);
        if (update(name, types[i], before[i], fresh)) {
          persister.setValue(entity, i, before[i]);
        }
      }
    }
    context.setReadOnly(entity, isReadOnly);
    if (lockMode.greaterThan(LockMode.READ)) {
      context.getEntry(entity).setLockMode(lockMode);
    }
  }

  /** Gives a mutable value the state of the fresh one, and returns whether that was possible. */
  private boolean update(String name, Type type, Object held, @Nullable Object fresh) {
    if (!isPlaceholder(fresh) && type.isSame(held, fresh)) {
      return true;
    }
    if (type instanceof ComponentType embedded
        && fresh != null
        && fresh.getClass() == held.getClass()
        && hasMutators(held.getClass())) {
      Type[] types = embedded.getSubtypes();
      Object[] before = embedded.getPropertyValues(held);
      Object[] values = embedded.getPropertyValues(fresh);
      for (int i = 0; i < types.length; i++) {
        if (isMutable(types[i], before[i]) && update(name, types[i], before[i], values[i])) {
          values[i] = before[i];
        }
      }
      embedded.setPropertyValues(held, values);
      return true;
    }
    leftovers.watchValue(name, type, held);
    return false;
  }

  /** An embeddable without mutators may be a shared constant, which must not be overwritten. */
  private static boolean hasMutators(Class<?> type) {
    int fixed = Modifier.PRIVATE | Modifier.STATIC;
    return !type.isRecord()
        && (Stream.of(type.getDeclaredFields())
                .anyMatch(field -> (field.getModifiers() & (fixed | Modifier.FINAL)) == 0)
            || Stream.of(type.getDeclaredMethods())
                .filter(method -> (method.getModifiers() & (fixed | Modifier.PROTECTED)) == 0)
                .filter(method -> !method.getName().contains("$"))
                .anyMatch(method -> method.getReturnType() == void.class));
  }

  /** Returns whether the next flush would update the entity or one of its collections. */
  private boolean isChanged(Object entity) {
    EntityEntry entry = context.getEntry(entity);
    EntityPersister persister = entry.getPersister();
    Object[] values = persister.getValues(entity);
    Object[] before = entry.getLoadedState();
    return (before != null && persister.findDirty(values, before, entity, session) != null)
        || parts(persister.getPropertyTypes(), values)
            .filter(part -> part.type().isCollectionType())
            .anyMatch(part -> stored(part).map(LoadedCollection::isChanged).orElse(true));
  }

  private List<LoadedCollection> collections(Object entity) {
    EntityPersister persister = context.getEntry(entity).getPersister();
    return parts(persister.getPropertyTypes(), persister.getValues(entity))
        .filter(part -> part.type().isCollectionType())
        .flatMap(part -> stored(part).stream())
        .toList();
  }

  /** Returns nothing for a new collection, whose rows have not been flushed yet. */
  private Optional<LoadedCollection> stored(Part part) {
    PersistentCollection<?> collection =
        part.value() instanceof PersistentCollection<?> wrapper
            ? wrapper
            : context.getCollectionHolder(part.value());
    CollectionEntry entry = collection == null ? null : context.getCollectionEntry(collection);
    return entry == null || entry.getLoadedPersister() == null
        ? Optional.empty()
        : Optional.of(
            new LoadedCollection(session, collection, entry, (CollectionType) part.type()));
  }

  /** Returns the properties that have a value, with embeddables replaced by their properties. */
  static Stream<Part> parts(Type[] types, Object[] values) {
    return IntStream.range(0, types.length)
        .filter(index -> values[index] != null && !isPlaceholder(values[index]))
        .boxed()
        .flatMap(
            index ->
                types[index] instanceof ComponentType embedded
                    ? parts(embedded.getSubtypes(), embedded.getPropertyValues(values[index]))
                    : Stream.of(new Part(types[index], values[index])));
  }

  /** Returns whether a value can change in place. Entities and collections do not count. */
  static boolean isMutable(Type type, @Nullable Object value) {
    return value != null && !isPlaceholder(value) && type.isMutable() && !type.isAssociationType();
  }

  static boolean isPlaceholder(@Nullable Object value) {
    return LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(value)
        || PropertyAccessStrategyBackRefImpl.UNKNOWN.equals(value);
  }

  static Set<Object> identities(Stream<?> objects) {
    Set<Object> set = Collections.newSetFromMap(new IdentityHashMap<>());
    objects.forEach(set::add);
    return set;
  }
}
