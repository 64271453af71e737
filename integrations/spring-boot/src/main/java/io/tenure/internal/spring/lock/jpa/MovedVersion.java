package io.tenure.internal.spring.lock.jpa;

import java.util.Objects;
import java.util.function.Predicate;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.persister.entity.EntityPersister;

/// An entity to which a refresh has given a rival's `@Version`. Hibernate would now let a value
/// through that was computed from the old state, so the reservation takes over its check.
final class MovedVersion extends Reservation {
  final Object entity;

  private final PersistenceContext context;
  private final Object oldVersion;
  private final Object newVersion;

  /// Hibernate replaces it if the application refreshes the entity.
  private final EntityEntry entry;

  private boolean wasArgument;

  private MovedVersion(PersistenceContext context, Object entity, Object oldVersion) {
    super(context.getEntry(entity).getPersister().getEntityName());
    this.context = context;
    this.entity = entity;
    this.entry = context.getEntry(entity);
    this.oldVersion = oldVersion;
    this.newVersion = entry.getVersion();
  }

  static void giveTo(RefreshedCall call, Object entity, Object version) {
    PersistenceContext context = call.session.getPersistenceContextInternal();
    EntityEntry old = context.getEntry(entity);
    register(context, entity, old, version);
    MovedVersion moved = new MovedVersion(context, entity, old.getVersion());
    call.reserve(moved);
    if (old.getLockMode() == LockMode.OPTIMISTIC
        || old.getLockMode() == LockMode.OPTIMISTIC_FORCE_INCREMENT) {
      call.lend(() -> moved.undoUnlessUpdated(new Changes(call.session)));
    }
  }

  /// Gives an entity a new entry in the session, because an entry's version cannot be set.
  static void register(
      PersistenceContext context, Object entity, EntityEntry like, Object version) {
    context.addEntity(
        entity,
        like.getStatus(),
        like.getLoadedState(),
        like.getEntityKey(),
        version,
        like.getLockMode(),
        /* existsInDatabase= */ true,
        like.getPersister(),
        /* disableVersionIncrement= */ false);
  }

  static int positionIn(EntityPersister persister) {
    return persister.getVersionMapping().getVersionAttribute().getStateArrayPosition();
  }

  /// The caller has asked Hibernate to verify the old version, which only an update supersedes.
  private void undoUnlessUpdated(Changes now) {
    if (!isOver() && !isUpdated() && !now.raiseVersionOf(entity)) {
      register(context, entity, entry, oldVersion);
    }
  }

  private boolean isUpdated() {
    return !Objects.equals(newVersion, entry.getPersister().getVersion(entity));
  }

  /// A method that is given the entity may also be given a value that the caller has computed.
  void keepFromMethod(Refresh settings, Changes now) {
    String reason =
        "the method changes a %s that it was given, and somebody else has changed it since the caller loaded it: pass the id instead of the entity"
            .formatted(entry.getPersister().getEntityName());
    wasArgument = true;
    impose(new Ban(settings.refusal().apply(reason), /* isForArgument= */ true), now);
  }

  @Override
  Predicate<Changes> laterChange(Ban ban, Changes now) {
    return now.laterChangeOf(entity, /* isForVersion= */ ban.isForArgument());
  }

  @Override
  boolean isOver() {
    return context.getEntry(entity) != entry;
  }

  /// A retry must not merge the argument with the rival's version.
  @Override
  void abandon() {
    if (wasArgument && !isUpdated()) {
      entry.getPersister().setValue(entity, positionIn(entry.getPersister()), oldVersion);
    }
  }
}
