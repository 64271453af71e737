package io.tenure.spring;

import io.tenure.Lease;
import io.tenure.fencing.JdbcFencingGuard;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;

/**
 * A guard for data in a SQL database that is written in Spring's transactions, with JDBC or JPA: a
 * {@link JdbcFencingGuard} on the connection of the present transaction.
 *
 * <pre>{@code
 * @Transactional
 * public void rebuild(Lease lease, Instant due) {
 *   guard.admit(lease); // first, before anything is read
 *   ...
 * }
 * }</pre>
 *
 * <p>It guards what is written to its own {@link DataSource}, and refuses a transaction of another
 * one. In a JTA transaction the guard has to be a bean, and its data source one that takes part.
 *
 * <p>Spring Boot makes one for the application's data source when it is injected, and creates its
 * table. Thread-safe.
 */
public final class SpringFencingGuard implements BeanFactoryAware {
  static final String DEFAULT_TABLE = "tenure_fence";

  private final String table;
  private final PresentTransaction transaction;
  private final JdbcFencingGuard guard;

  /**
   * Creates a guard. Does no I/O.
   *
   * @param dataSource the one that the transaction manager has
   * @param table as for {@link JdbcFencingGuard#onTable}
   * @throws IllegalArgumentException if the table's name is not allowed
   */
  public SpringFencingGuard(DataSource dataSource, String table) {
    transaction = new PresentTransaction(dataSource);
    guard = JdbcFencingGuard.onTable(table);
    this.table = table;
  }

  String table() {
    return table;
  }

  /** Called by Spring. */
  @Override
  public void setBeanFactory(BeanFactory beans) {
    transaction.findJtaIn(beans);
  }

  /**
   * Admits the lease's token for the resource with the lease's name, and locks that resource until
   * the present transaction ends. Does I/O.
   *
   * <p>If a newer holder was admitted before, this throws, and Spring rolls the transaction back.
   *
   * @param lease the lease under which the transaction writes
   * @throws io.tenure.fencing.StaleTokenException if there is a newer holder
   * @throws IllegalStateException if there is no transaction of this guard's data source
   * @throws org.springframework.dao.DataAccessException if the database refuses; after a {@link
   *     org.springframework.dao.ConcurrencyFailureException} run the transaction again
   */
  public void admit(Lease lease) {
    admit(lease.name(), lease);
  }

  void admit(String resource, Lease lease) {
    transaction.execute(
        (Connection tx) -> {
          guard.admit(tx, resource, lease.token());
          return true;
        });
  }

  /** Creates the table unless it exists, outside the present transaction. */
  SpringFencingGuard withTable() {
    try (Connection connection = transaction.dataSource().getConnection()) {
      createTable(connection);
    } catch (SQLException e) {
      throw new SetupException("SpringFencingGuard cannot create its table: " + e.getMessage(), e);
    }
    return this;
  }

  private void createTable(Connection connection) throws SQLException {
    boolean autoCommit = connection.getAutoCommit();
    connection.setAutoCommit(true);
    try {
      guard.createTable(connection);
    } finally {
      connection.setAutoCommit(autoCommit);
    }
  }
}
