package io.tenure.internal.spring.lock;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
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
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Refreshes the entities that Hibernate has loaded before a lock was taken. Hibernate would
 * otherwise give the locked method those stale copies, even for a new query. Nothing is flushed,
 * and no unflushed change is lost. The class is loaded only with Hibernate and spring-orm.
 */
final class LoadedEntities {
  /** Above this number, the queries of a refresh are worth a warning. */
  private static final int MANY = 200;

  private final EventSource session;
  private final PersistenceContext context;

  private LoadedEntities(EventSource session) {
    this.session = session;
    this.context = session.getPersistenceContextInternal();
  }

  /** Refreshes the sessions that a transaction or open-in-view has bound to this thread. */
  static void refresh(Consumer<String> warnings) {
    for (Object resource :
        List.copyOf(TransactionSynchronizationManager.getResourceMap().values())) {
      if (resource instanceof EntityManagerHolder holder
          && holder.getEntityManager().getDelegate() instanceof SessionImplementor session) {
        new LoadedEntities(session.asEventSource()).refreshAll(warnings);
      }
    }
  }

  private void refreshAll(Consumer<String> warnings) {
    List<Object> loaded =
        Stream.of(context.reentrantSafeEntityEntries())
            .map(Map.Entry::getKey)
            .filter(Hibernate::isInitialized)
            .toList();
    if (loaded.size() > MANY) {
      warnings.accept(
          "more than %d entities were loaded before the lock, and each is read again: load them after the lock, or clear the EntityManager between calls"
              .formatted(MANY));
    }
    for (Object entity : loaded) {
      EntityEntry entry = context.getEntry(entity);
      if (entry == null || !entry.isExistsInDatabase() || entry.getStatus() == Status.DELETED) {
        continue;
      }
      if (isChanged(entity, entry)) {
        warnings.accept(
            "a %s has unflushed changes from before the lock, so it is not refreshed and may overwrite the previous holder's update: make such changes inside the locked method"
                .formatted(entry.getPersister().getEntityName()));
      } else {
        reload(entity, entry);
      }
    }
  }

  /**
   * Reads an entity's row into the same instance, or detaches the entity if the row is gone.
   *
   * <p>{@code EntityManager.refresh} is not usable here. It cascades to children and discards their
   * changes. It loads lazy collections, whose cascade then silently undoes the removal of a child.
   * And a missing row marks the transaction for a rollback.
   */
  private void reload(Object entity, EntityEntry entry) {
    EntityPersister persister = entry.getPersister();
    boolean isReadOnly = entry.getStatus() == Status.READ_ONLY || !persister.isMutable();
    LockMode lockMode = entry.getLockMode();
    context.removeEntityHolder(entry.getEntityKey());
    if (persister.hasCollections()) {
      new EvictVisitor(session, entity).process(entity, persister);
    }
    context.removeEntry(entity);
    BytecodeEnhancementMetadata enhancement = persister.getBytecodeEnhancementMetadata();
    if (enhancement.isEnhancedForLazyLoading()) {
      Optional.ofNullable(enhancement.extractInterceptor(entity))
          .ifPresent(LazyAttributeLoadingInterceptor::clearInitializedLazyFields);
    }
    if (persister.load(entry.getId(), entity, LockMode.READ, session) != null) {
      context.setReadOnly(entity, isReadOnly);
      if (lockMode.greaterThan(LockMode.READ)) {
        context.getEntry(entity).setLockMode(lockMode);
      }
    }
  }

  /** Returns whether the next flush would update the entity or one of its collections. */
  private boolean isChanged(Object entity, EntityEntry entry) {
    EntityPersister persister = entry.getPersister();
    Object[] values = persister.getValues(entity);
    Object[] before = entry.getLoadedState();
    return (before != null && persister.findDirty(values, before, entity, session) != null)
        || parts(persister.getPropertyTypes(), values).anyMatch(this::isChangedCollection);
  }

  private boolean isChangedCollection(Object value) {
    if (!(value instanceof PersistentCollection<?> collection)) {
      return false;
    }
    CollectionEntry entry = context.getCollectionEntry(collection);
    CollectionPersister persister = entry == null ? null : entry.getLoadedPersister();
    return collection.isDirty()
        || (collection.wasInitialized()
            && persister != null
            && persister.isMutable()
            && !collection.equalsSnapshot(persister));
  }

  /** Returns the values of an entity's properties, with embeddables replaced by their values. */
  private static Stream<Object> parts(Type[] types, Object[] values) {
    return IntStream.range(0, values.length)
        .filter(index -> values[index] != null)
        .boxed()
        .flatMap(
            index ->
                types[index] instanceof ComponentType embedded
                        && embedded.getReturnedClass().isInstance(values[index])
                    ? parts(embedded.getSubtypes(), embedded.getPropertyValues(values[index]))
                    : Stream.of(values[index]));
  }
}
