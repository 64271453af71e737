package io.tenure.internal.spring.lock.jpa;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.CacheMode;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.BatchFetchQueue;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/// Reads the rows of a session's entities into copies, because Hibernate's own snapshot leaves out
/// embeddables. The copies belong to a second session on the same connection.
final class StoredRows {
  static final int BATCH_SIZE = 200;

  /// Hibernate builds the query of a batch anew each time, which does not pay for a few rows.
  static final int FEW = 4;

  /// The associations in the arrays refer to copies.
  ///
  /// @param state the values of the columns
  /// @param copy an entity with those values, whose `@PostLoad` has run
  /// @param version it means something only for an entity with `@Version`
  record Row(List<@Nullable Object> state, Object copy, Object version) {}

  private final SessionImplementor session;
  private final SessionImplementor reader;
  private final IdentityHashMap<Object, Row> rows = new IdentityHashMap<>();

  private StoredRows(SessionImplementor session, Session reader) {
    this.session = session;
    this.reader = reader.unwrap(SessionImplementor.class);
    reader.setCacheMode(CacheMode.IGNORE);
    reader.setHibernateFlushMode(FlushMode.MANUAL);
    reader.setDefaultReadOnly(false);
    copyFilters();
  }

  static StoredRows read(SessionImplementor session, List<Object> entities) {
    // Hibernate 7 would keep each child from sessionWithOptions until the parent is closed.
    SessionFactory factory = session.getFactory();
    return session.doReturningWork(connection -> {
      try (Session reader =
          factory
              .withOptions()
              .connection(connection)
              .autoJoinTransactions(false)
              .tenantIdentifier(session.getTenantIdentifierValue())
              .openSession()) {
        StoredRows rows = new StoredRows(session, reader);
        rows.readAll(entities);
        return rows;
      }
    });
  }

  /// Returns false if the entity's row is gone.
  boolean has(Object entity) {
    return rows.containsKey(entity);
  }

  Row of(Object entity) {
    return requireNonNull(rows.get(entity));
  }

  /// A filter can hide a row, so the reader needs exactly those of the session.
  private void copyFilters() {
    LoadQueryInfluencers filters = reader.getLoadQueryInfluencers();
    for (String name : session.getFactory().getDefinedFilterNames()) {
      filters.enableFilter(name); // This creates the map of filters.
      filters.disableFilter(name);
    }
    filters.getEnabledFilters().putAll(session.getLoadQueryInfluencers().getEnabledFilters());
  }

  private void readAll(List<Object> entities) {
    Map<EntityPersister, List<Object>> byType = new LinkedHashMap<>();
    for (Object entity : entities) {
      byType.computeIfAbsent(keyOf(entity).getPersister(), _ -> new ArrayList<>()).add(entity);
    }
    if (!byType.keySet().stream().allMatch(EntityPersister::isMutable)) {
      Watch.of(reader).notes.removeLimit();
    }
    int usualBatchSize = reader.getLoadQueryInfluencers().getBatchSize();
    for (List<Object> ofOneType : byType.values()) {
      boolean isBatch = ofOneType.size() > FEW;
      reader.getLoadQueryInfluencers().setBatchSize(isBatch ? BATCH_SIZE : usualBatchSize);
      if (isBatch) {
        BatchFetchQueue queue = reader.getPersistenceContextInternal().getBatchFetchQueue();
        ofOneType.forEach(entity -> queue.addBatchLoadableEntityKey(keyOf(entity)));
      }
      ofOneType.forEach(this::readRow);
    }
  }

  private EntityKey keyOf(Object entity) {
    return session.getPersistenceContextInternal().getEntry(entity).getEntityKey();
  }

  private void readRow(Object entity) {
    EntityKey key = keyOf(entity);
    Object copy =
        reader.internalLoad(
            key.getEntityName(), key.getIdentifier(), /* eager= */ true, /* nullable= */ true);
    // A row of another subclass may have taken the id.
    if (copy != null && Hibernate.getClass(copy) == Hibernate.getClass(entity)) {
      rows.put(entity, rowOf(Hibernate.unproxy(copy), entity));
    }
  }

  private Row rowOf(Object copy, Object entity) {
    EntityEntry entry = reader.getPersistenceContextInternal().getEntry(copy);
    EntityPersister persister = entry.getPersister();
    Object[] state =
        entry.getLoadedState() != null
            ? entry.getLoadedState().clone()
            : Watch.of(reader).notes.stateOf(copy).orElseGet(() -> persister.getValues(copy));
    for (int i = 0; i < state.length; i++) {
      if (state[i] == LazyPropertyInitializer.UNFETCHED_PROPERTY
          && !persister.getPropertyTypes()[i].isCollectionType()
          && !Values.isPlaceholder(persister.getValues(entity)[i])) {
        String name = persister.getPropertyNames()[i];
        state[i] = ((LazyPropertyInitializer) persister).initializeLazyProperty(name, copy, reader);
      }
    }
    return new Row(Arrays.asList(state), copy, entry.getVersion());
  }
}
