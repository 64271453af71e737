package io.tenure.internal.spring.lock.jpa;

import io.tenure.internal.spring.SqlErrors;
import io.tenure.spi.ClientLog;
import io.tenure.spring.WithLock;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;

/// Finds the entity types that have no table, and only hold the results of native queries. The
/// database is asked once for each type. This class is thread-safe.
final class MissingTables {
  private static final ClientLog log = ClientLog.of(WithLock.class);

  /// With these annotations, Hibernate loads an entity by the application's own query.
  private static final Set<String> LOADERS = Set.of("SQLSelect", "HQLSelect", "Loader");

  private static final Map<EntityPersister, Boolean> KNOWN =
      Collections.synchronizedMap(new WeakHashMap<>());

  private MissingTables() {}

  /// Returns false in case of doubt, so that the refresh fails with the database's own error.
  static boolean includes(SessionImplementor session, EntityPersister type) {
    Boolean known = KNOWN.get(type);
    if (known != null) {
      return known;
    }
    String table = type.getMappedTableDetails().getTableName();
    Optional<Boolean> isMissing =
        hasLoader(type)
            ? Optional.of(false)
            : session.doReturningWork(connection -> ask(connection, table));
    isMissing.ifPresent(answer -> KNOWN.put(type, answer));
    if (isMissing.orElse(false)) {
      log.info(
          "locked methods do not refresh {}, because its table {} does not exist",
          type.getEntityName(),
          table);
    }
    return isMissing.orElse(false);
  }

  static boolean hasLoader(EntityPersister type) {
    return Stream.of(type.getMappedClass().getAnnotations())
        .anyMatch(annotation -> LOADERS.contains(annotation.annotationType().getSimpleName()));
  }

  /// Uses a savepoint, because a failed statement ends a transaction of PostgreSQL.
  private static Optional<Boolean> ask(Connection connection, String table) throws SQLException {
    try (Statement query = connection.createStatement()) {
      Savepoint savepoint;
      try {
        if (!connection.getMetaData().supportsSavepoints()) {
          return Optional.of(false);
        }
        savepoint = connection.getAutoCommit() ? null : connection.setSavepoint();
      } catch (SQLException e) {
        log.debug(
            "{} is assumed to exist, because the transaction allows no savepoint, as with JTA",
            table,
            e);
        return Optional.empty();
      }
      try {
        query.execute("SELECT 1 FROM " + table + " t WHERE 1 = 0");
        return Optional.of(false);
      } catch (SQLException e) {
        if (savepoint != null) {
          connection.rollback(savepoint);
        }
        return SqlErrors.isUnknownTable(e) ? Optional.of(true) : Optional.empty();
      }
    }
  }
}
