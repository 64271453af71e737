package io.tenure.internal.spring.lock.jpa;

import io.tenure.Lease;
import io.tenure.internal.spring.BoundSessions;
import io.tenure.internal.spring.lock.jpa.Reservation.Ban;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.OptimisticLockingFailureException;

/// One call of a locked method or of guarded work in one session, from its refresh to its end.
final class RefreshedCall {
  /// Above this number of entities, a refresh is worth a warning.
  private static final int MANY = 200;

  final SessionImplementor session;
  final Refresh settings;
  final Arguments arguments;
  final Watch watch;

  /// Guarded work takes no lock, so it gets no newer version, and its caller keeps all that it has.
  final boolean isGuarded;

  private final List<Loan> loans = new ArrayList<>();

  /// The reservations that this call has taken over, and the bans that apply again after it.
  private final Map<Reservation, Ban> bansOfCaller = new HashMap<>();

  /// Those of them that this call's own refresh has made.
  private final Set<Reservation> newReservations = new HashSet<>();

  private RefreshedCall(
      SessionImplementor session, Refresh settings, Arguments arguments, boolean isGuarded) {
    this.session = session;
    this.settings = settings;
    this.arguments = arguments;
    this.watch = Watch.of(session);
    this.isGuarded = isGuarded;
  }

  /// Even a method without a refresh may change what an earlier refresh has reserved.
  static List<RefreshedCall> ofLockedMethod(Refresh settings, @Nullable Object[] arguments) {
    return sessionsWithEntities()
        .filter(session -> settings.isOn() || Watch.find(session).isPresent())
        .map(session ->
            new RefreshedCall(session, settings, new Arguments(arguments), /* isGuarded= */ false))
        .toList();
  }

  static List<RefreshedCall> ofGuardedWork(Refresh settings, Object work) {
    return sessionsWithEntities()
        .map(session ->
            new RefreshedCall(session, settings, new Arguments(work), /* isGuarded= */ true))
        .toList();
  }

  private static Stream<SessionImplementor> sessionsWithEntities() {
    return BoundSessions.ofThisThread().stream()
        .filter(it -> it.getPersistenceContextInternal().getNumberOfManagedEntities() > 0);
  }

  boolean isOnMySql() {
    return session.getFactory().getJdbcServices().getDialect() instanceof MySQLDialect;
  }

  /// Begins guarded work. Its lease is new unless the session's last guarded work had it.
  void beginWith(Lease lease) {
    begin(!lease.equals(watch.lease));
    watch.lease = lease;
  }

  void begin(boolean isNewLock) {
    watch.intactReservations().forEach(this::takeOver);
    if (settings.isOn() && (isNewLock || !watch.outdated.isEmpty())) {
      Translation.run(session, () -> refresh(isNewLock));
    }
    Changes now = new Changes(session);
    bansOfCaller.forEach((reservation, ban) -> {
      if (isGuarded && !newReservations.contains(reservation)) {
        reservation.impose(ban, now);
      } else if (reservation instanceof MovedVersion moved && isGiven(moved.entity)) {
        moved.keepFromMethod(settings, now);
      }
    });
  }

  private boolean isGiven(Object entity) {
    return !settings.isIntended() && arguments.contain(entity);
  }

  private void refresh(boolean isNewLock) {
    List<Object> loaded = loadedEntities();
    List<Object> due =
        isNewLock ? loaded : loaded.stream().filter(watch.outdated::contains).toList();
    watch.outdated.clear();
    if (due.isEmpty()) {
      return;
    }
    if (due.size() > MANY) {
      String remedy =
          isGuarded
              ? "load them inside the work, and clear the EntityManager between calls"
              : "load them after the lock, clear the EntityManager between calls, or set refresh = false if the method uses none of them";
      warn(
          "more than %d entities were loaded before the lock, and each is read again: %s"
              .formatted(MANY, remedy));
    }
    MissingRows missing = new MissingRows(this, loaded);
    lend(missing);
    try {
      StoredRows rows = StoredRows.read(session, due);
      boolean hasNewColumns = mergeColumns(due, rows, missing);
      new CollectionRefresh(this, loaded, missing, hasNewColumns).refreshAllOf(due, rows);
    } catch (RuntimeException e) {
      // The caller may go on, and its transaction keeps the lock for the next call.
      watch.outdated.addAll(due);
      missing.returnAfterCall();
      throw e;
    }
  }

  private List<Object> loadedEntities() {
    return Stream.of(session.getPersistenceContextInternal().reentrantSafeEntityEntries())
        .filter(each -> Hibernate.isInitialized(each.getKey()) && hasRow(each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private boolean hasRow(EntityEntry entry) {
    return entry.isExistsInDatabase()
        && (entry.getStatus() == Status.MANAGED
            || (entry.getStatus() == Status.READ_ONLY && !isGuarded))
        && !MissingTables.includes(session, entry.getPersister());
  }

  /// Returns whether a rival has changed a column. A refusal comes before any entity is touched.
  private boolean mergeColumns(List<Object> entities, StoredRows rows, MissingRows missing) {
    List<EntityMerge> merges =
        entities.stream()
            .filter(rows::has)
            .map(entity -> new EntityMerge(this, entity, rows.of(entity)))
            .filter(EntityMerge::isNeeded)
            .toList();
    merges.forEach(EntityMerge::refuseConflicts);
    entities.stream().filter(entity -> !rows.has(entity)).forEach(missing::hide);
    merges.forEach(EntityMerge::apply);
    return merges.stream().anyMatch(EntityMerge::hasRival);
  }

  void lend(Loan loan) {
    loans.add(loan);
  }

  /// Lets only this call and later locked ones make a change.
  void reserve(Reservation reservation) {
    watch.add(reservation);
    newReservations.add(reservation);
    takeOver(reservation);
  }

  private void takeOver(Reservation reservation) {
    bansOfCaller.put(reservation, reservation.lift());
  }

  void warn(String warning) {
    settings.warnings().accept(warning);
  }

  /// Returns the refusal for something that both the caller and a rival have changed.
  OptimisticLockingFailureException conflict(String name) {
    String remedy =
        isGuarded
            ? "make such changes inside the work"
            : "put @WithLock on the method that loads the entity, or make such changes inside the locked method";
    String reason =
        "%s was loaded or changed before the lock, and differs in the database, so a change could be lost: %s. After a bulk update of your own, call EntityManager.refresh"
            .formatted(name, remedy);
    return new OptimisticLockingFailureException(settings.refusal().apply(reason));
  }

  /// Runs when the method has returned. It flushes only for a changed loan, because the caller's
  /// entities may be half-built.
  void settle() {
    if (!session.isOpen()) {
      return;
    }
    if (session.isTransactionInProgress() && session.getHibernateFlushMode() != FlushMode.MANUAL) {
      watch.refuseForbiddenChanges();
      if (loans.stream().anyMatch(Loan::isChanged)) {
        Translation.run(session, session::flush);
      }
    }
    Translation.run(session, () -> loans.forEach(Loan::settle));
  }

  /// Gives the caller its own again. It sends no statement, because the method may have failed.
  void end() {
    if (!session.isOpen()) {
      return;
    }
    // The ban that the method has violated stays, so that no later flush writes its change.
    Changes byMethod = new Changes(session);
    List<Reservation> violated =
        bansOfCaller.keySet().stream().filter(it -> it.isViolated(byMethod)).toList();
    violated.forEach(Reservation::abandon);
    violated.forEach(bansOfCaller::remove);

    loans.reversed().forEach(Loan::takeBack);
    Changes now = new Changes(session);
    bansOfCaller.forEach((reservation, ban) -> reservation.impose(ban, now));
  }
}
