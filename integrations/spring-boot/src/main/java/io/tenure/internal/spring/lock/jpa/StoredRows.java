package io.tenure.internal.spring.lock.jpa;

import java.util.Arrays;
import java.util.IdentityHashMap;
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
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/// Reads the rows of a session's entities into copies, because Hibernate's own snapshot leaves out
/// embeddables. The copies belong to a second session on the same connection.
final class StoredRows {
  private static final int BATCH_SIZE = 200;

  /// Hibernate builds the query of a batch anew each time, which does not pay for a few rows.
  private static final int FEW = 10;

  /// The associations in the arrays refer to copies.
  ///
  /// @param state the values of the columns
  /// @param copy an entity with those values, whose `@PostLoad` has run
  record Row(List<@Nullable Object> state, Object copy, @Nullable Object version) {}

  private final SessionImplementor session;
  private final SessionImplementor reader;

  private StoredRows(SessionImplementor session, Session reader) {
    this.session = session;
    this.reader = reader.unwrap(SessionImplementor.class);
    reader.setCacheMode(CacheMode.IGNORE);
    reader.setHibernateFlushMode(FlushMode.MANUAL);
    reader.setDefaultReadOnly(false);
    Watch.of(this.reader).notes.removeLimit();
    copyFilters();
  }

  /// Returns the row of each entity that still has one.
  static Map<Object, Row> read(SessionImplementor session, List<Object> entities) {
    if (entities.isEmpty()) {
      return Map.of();
    }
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
        return new StoredRows(session, reader).readAll(entities);
      }
    });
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

  private Map<Object, Row> readAll(List<Object> entities) {
    PersistenceContext context = session.getPersistenceContextInternal();
    if (entities.size() > FEW) {
      reader.getLoadQueryInfluencers().setBatchSize(BATCH_SIZE);
      BatchFetchQueue queue = reader.getPersistenceContextInternal().getBatchFetchQueue();
      entities.forEach(it -> queue.addBatchLoadableEntityKey(context.getEntry(it).getEntityKey()));
    }
    Map<Object, Row> rows = new IdentityHashMap<>();
    for (Object entity : entities) {
      EntityEntry entry = context.getEntry(entity);
      String type = entry.getPersister().getEntityName();
      Object copy = reader.internalLoad(type, entry.getId(), /* eager= */ true, true);
      if (copy != null) {
        rows.put(entity, rowOf(Hibernate.unproxy(copy), entity));
      }
    }
    return rows;
  }

  private Row rowOf(Object copy, Object entity) {
    EntityEntry entry = reader.getPersistenceContextInternal().getEntry(copy);
    EntityPersister persister = entry.getPersister();
    Object[] state =
        entry.getLoadedState() instanceof Object[] loaded
            ? loaded.clone()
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
