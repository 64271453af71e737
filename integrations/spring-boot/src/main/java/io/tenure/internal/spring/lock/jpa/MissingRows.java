package io.tenure.internal.spring.lock.jpa;

import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/// Takes the entities whose rows are gone out of the session, so that the method does not find
/// them. They stay out, unless the caller gets a collection back that may refer to them.
final class MissingRows implements Loan {
  private record Hidden(
      Object entity,
      EntityEntry entry,
      @Nullable Object proxy,
      List<LoadedCollection> collections) {}

  private final RefreshedCall call;
  private final PersistenceContext context;
  private final List<Object> loaded;
  private final IdentityHashMap<Object, Hidden> hidden = new IdentityHashMap<>();
  private boolean returnsEntities;

  /// @param loaded all entities that the session had before the refresh
  MissingRows(RefreshedCall call, List<Object> loaded) {
    this.call = call;
    this.context = call.session.getPersistenceContextInternal();
    this.loaded = loaded;
    this.returnsEntities = call.isGuarded;
  }

  void hide(Object entity) {
    EntityEntry entry = context.getEntry(entity);
    if (Changes.isLockedByTransaction(entry)) {
      return; // The transaction itself has made the row invisible, as with a soft delete.
    }
    if (call.isGuarded && mayFilterRows(entry.getPersister())) {
      return;
    }
    if (hidden.isEmpty()) {
      call.watch.checkAtCommit();
    }
    EntityKey key = entry.getEntityKey();
    Hidden gone =
        new Hidden(
            entity, entry, context.getProxy(key), LoadedCollection.allOf(call.session, entity));
    hidden.put(entity, gone);
    gone.collections().forEach(collection -> collection.unregister(collection.held));
    context.removeEntityHolder(key);
    context.removeEntry(entity);

    boolean isGiven = call.arguments.containOrCapture(entity);
    call.watch.forbidChange(
        entity,
        entry.getPersister().getEntityName(),
        () -> isChanged(gone) || (isGiven && isSavedAgain(gone)));
  }

  /// Returns whether a load by id can miss a row that exists, and that the work may restore.
  private boolean mayFilterRows(EntityPersister type) {
    return type.hasWhereRestrictions()
        || type.isAffectedByEnabledFilters(
            call.session.getLoadQueryInfluencers(), /* onlyApplyForLoadByKeyFilters= */ true)
        || MissingTables.hasLoader(type);
  }

  private boolean isChanged(Hidden gone) {
    EntityPersister persister = gone.entry().getPersister();
    Values values = Values.exact(persister.getFactory());
    Object[] own = persister.getValues(gone.entity());
    Object[] known = gone.entry().getLoadedState();
    return known != null
        && (!values.differences(persister.getPropertyTypes(), known, own).isEmpty()
            || gone.collections().stream().anyMatch(LoadedCollection::isChanged));
  }

  private boolean isSavedAgain(Hidden gone) {
    return context.getEntity(gone.entry().getEntityKey()) != null;
  }

  boolean areIn(LoadedCollection collection) {
    return !hidden.isEmpty() && collection.entities().anyMatch(hidden::containsKey);
  }

  /// The cascade of a collection would otherwise insert a hidden element again.
  void returnAfterCall() {
    returnsEntities = true;
  }

  @Override
  public void takeBack() {
    if (!returnsEntities || hidden.isEmpty()) {
      return;
    }
    Set<Object> others = Values.identities(loaded.stream().filter(it -> !hidden.containsKey(it)));
    boolean wasCleared = !others.isEmpty() && others.stream().noneMatch(context::isEntryFor);
    if (wasCleared) {
      return;
    }
    Changes now = new Changes(call.session);
    for (Hidden gone : hidden.values()) {
      Object[] own = gone.entry().getPersister().getValues(gone.entity());
      boolean refersToRemoved =
          Values.loaded(Arrays.stream(own).flatMap(MissingRows::elementsOf))
              .anyMatch(it -> others.contains(it) && now.remove(it));
      if (!refersToRemoved && !isSavedAgain(gone)) {
        putBack(gone);
      }
    }
  }

  private static Stream<?> elementsOf(@Nullable Object value) {
    return value instanceof Collection<?> many && Hibernate.isInitialized(many)
        ? many.stream()
        : Stream.ofNullable(value);
  }

  private void putBack(Hidden gone) {
    call.watch.allow(gone.entity());
    call.watch.outdated.add(gone.entity());
    MovedVersion.register(context, gone.entity(), gone.entry(), gone.entry().getVersion());
    gone.collections().forEach(collection -> collection.register(collection.held));
    if (gone.proxy() != null) {
      context.addProxy(gone.entry().getEntityKey(), gone.proxy());
    }
  }
}
