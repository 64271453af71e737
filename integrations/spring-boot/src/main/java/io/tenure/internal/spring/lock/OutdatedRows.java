package io.tenure.internal.spring.lock;

import static java.util.stream.Collectors.joining;

import java.sql.Blob;
import java.sql.Clob;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.FlushMode;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.metamodel.mapping.EmbeddableMappingType;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.ComponentType;
import org.hibernate.type.ManyToOneType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether somebody else has changed an entity's row since the session has read or written it.
 * It flushes nothing. The class is loaded only with Hibernate.
 */
final class OutdatedRows {
  private static final Set<LockMode> ROW_LOCKS =
      EnumSet.of(
          LockMode.WRITE,
          LockMode.PESSIMISTIC_READ,
          LockMode.PESSIMISTIC_WRITE,
          LockMode.UPGRADE_NOWAIT,
          LockMode.UPGRADE_SKIPLOCKED);

  private final SessionImplementor session;
  private final Object entity;
  private final EntityEntry entry;
  private final EntityPersister persister;

  /** A column of an embeddable, with its expression in HQL and the value that the session knows. */
  private record Column(String expression, Type type, @Nullable Object known) {}

  private OutdatedRows(SessionImplementor session, Object entity) {
    this.session = session;
    this.entity = entity;
    this.entry = session.getPersistenceContextInternal().getEntry(entity);
    this.persister = entry.getPersister();
  }

  /** Returns whether a flush of the entity would silently overwrite such a change. */
  static boolean includes(SessionImplementor session, Object entity) {
    return new OutdatedRows(session, entity).hasChanged();
  }

  private boolean hasChanged() {
    Object[] known = entry.getLoadedState();
    // A version fails the flush, and nobody else can change a row that this transaction has locked.
    if (known == null || persister.isVersioned() || ROW_LOCKS.contains(entry.getLockMode())) {
      return false;
    }
    Object[] stored = persister.getDatabaseSnapshot(entry.getId(), session);
    if (stored == null) {
      return false; // The update of a deleted row fails too.
    }
    Type[] types = persister.getPropertyTypes();
    boolean[] isUpdatable = persister.getPropertyUpdateability();
    return IntStream.range(0, types.length)
        .filter(i -> isUpdatable[i] && !Values.isPlaceholder(known[i]))
        .anyMatch(i ->
            types[i] instanceof ComponentType
                ? anyDiffers(
                    columns("e", persister.getAttributeMapping(i), types[i], known[i]).toList())
                : differs(types[i], known[i], stored[i]));
  }

  private Stream<Column> columns(
      String owner, AttributeMapping attribute, Type type, @Nullable Object value) {
    String path = owner + "." + attribute.getAttributeName();
    if (!attribute.getAttributeMetadata().isUpdatable()) {
      return Stream.empty();
    }
    if (type instanceof ComponentType embedded) {
      EmbeddableMappingType mapping =
          attribute.asEmbeddedAttributeMapping().getEmbeddableTypeDescriptor();
      Type[] types = embedded.getSubtypes();
      // A path does not reach the properties of a subclass.
      return IntStream.range(0, mapping.isPolymorphic() ? 0 : types.length)
          .boxed()
          .flatMap(i ->
              columns(
                  path,
                  mapping.getAttributeMapping(i),
                  types[i],
                  value == null ? null : embedded.getPropertyValue(value, i)));
    }
    if (type instanceof ManyToOneType reference && reference.isReferenceToPrimaryKey()) {
      EntityPersister target =
          session
              .getFactory()
              .getMappingMetamodel()
              .getEntityDescriptor(reference.getAssociatedEntityName());
      return Stream.ofNullable(target.getIdentifierPropertyName())
          .map(id -> new Column(path + "." + id, type, value));
    }
    return type.isAssociationType() ? Stream.empty() : Stream.of(new Column(path, type, value));
  }

  /** Queries the columns of an embeddable, which Hibernate's snapshot leaves out. */
  private boolean anyDiffers(List<Column> columns) {
    if (columns.isEmpty()) {
      return false;
    }
    String query =
        "select %s from %s e where e = :entity"
            .formatted(
                columns.stream().map(Column::expression).collect(joining(", ")),
                persister.getEntityName());
    return withoutFlush(query).stream()
        .anyMatch(row ->
            IntStream.range(0, row.length)
                .anyMatch(i -> differs(columns.get(i).type(), columns.get(i).known(), row[i])));
  }

  private List<Object[]> withoutFlush(String query) {
    FlushMode mode = session.getHibernateFlushMode();
    session.setHibernateFlushMode(FlushMode.MANUAL);
    try {
      return session
          .createSelectionQuery(query, Object[].class)
          .setParameter("entity", entity)
          .getResultList();
    } finally {
      session.setHibernateFlushMode(mode);
    }
  }

  private boolean differs(Type type, @Nullable Object known, @Nullable Object stored) {
    if (type.isAssociationType()) {
      // The row has only the id of an associated entity.
      return type instanceof ManyToOneType
          && type.isModified(stored, known, new boolean[] {true}, session);
    }
    // With open-in-view, the session knows what an earlier transaction has written, and not what
    // the row has kept of it.
    return isComparable(type, known)
        && !type.isSame(known, stored)
        && !Rounding.explains(known, stored);
  }

  /** A large object and a mutable value without {@code equals} would always seem to differ. */
  private boolean isComparable(Type type, @Nullable Object value) {
    return !Values.isPlaceholder(value)
        && !(value instanceof Blob || value instanceof Clob)
        && type.isSame(value, type.deepCopy(value, session.getFactory()));
  }
}
