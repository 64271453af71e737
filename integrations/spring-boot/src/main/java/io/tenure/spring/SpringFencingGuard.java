package io.tenure.spring;

import io.tenure.Lease;
import io.tenure.fencing.JdbcFencingGuard;
import io.tenure.internal.queue.AttemptLease;
import io.tenure.internal.spring.Fencing;
import io.tenure.internal.spring.SetupException;
import io.tenure.internal.spring.SuspendedClaims;
import io.tenure.internal.spring.store.IdleTransactions;
import io.tenure.internal.spring.store.PresentTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;

/**
 * Rejects the writes of a former lease holder in Spring's transactions, with JDBC or JPA. It runs a
 * {@link JdbcFencingGuard} on the connection of the current transaction.
 *
 * <pre><code>
 * &#64;Transactional
 * public void rebuild(Lease lease) {
 *   guard.admit(lease); // first, before anything is read
 *   reports.rebuildAll();
 * }
 * </code></pre>
 *
 * <p>The guard protects only writes to its own {@link DataSource}, and refuses a transaction of
 * another data source. In a JTA transaction the guard must be a bean, and its data source must take
 * part in the transaction.
 *
 * <p>If a bean injects this type, Spring Boot creates a guard for the application's data source and
 * creates the guard's table. This class is thread-safe.
 */
public final class SpringFencingGuard implements BeanFactoryAware {
  static final String DEFAULT_TABLE = "tenure_fence";

  private final String table;
  private final PresentTransaction transaction;
  private final JdbcFencingGuard guard;
  private volatile Optional<IdleTransactions> idle = Optional.empty();

  /**
   * Creates a guard without doing any I/O.
   *
   * @param dataSource the data source that the transaction manager uses
   * @param table the name of the guard's table, as for {@link JdbcFencingGuard#onTable}
   * @throws IllegalArgumentException if the table's name is not allowed
   */
  public SpringFencingGuard(DataSource dataSource, String table) {
    transaction = new PresentTransaction(dataSource);
    guard = JdbcFencingGuard.onTable(table);
    this.table = table;
  }

  DataSource dataSource() {
    return transaction.dataSource();
  }

  String table() {
    return table;
  }

  /** Spring calls this method so that the guard can find a JTA transaction manager. */
  @Override
  public void setBeanFactory(BeanFactory beans) {
    transaction.findJtaIn(beans);
    idle = Optional.ofNullable(beans.getBeanProvider(IdleTransactions.class).getIfUnique());
  }

  /**
   * Admits the lease's token for the resource with the lease's name, and locks that resource until
   * the current transaction ends. This method does I/O.
   *
   * <p>If a newer holder has already been admitted, this method throws, and Spring rolls the
   * transaction back.
   *
   * <p>With {@code tenure-backend-jdbc} on the class path, MySQL and MariaDB end the transaction if
   * it sends no statement for {@code tenure.lease-ttl}, so that a frozen holder cannot block its
   * successor. That needs this guard to be a bean. On PostgreSQL, run {@code SET LOCAL
   * idle_in_transaction_session_timeout} before this call.
   *
   * @param lease the lease under which the transaction writes
   * @throws io.tenure.fencing.StaleTokenException if there is a newer holder
   * @throws io.tenure.LeaseLostException if the lease has been lost, or is that of a job's attempt
   *     that Tenure has stopped. A released lease is judged by its token alone
   * @throws IllegalStateException if there is no transaction of this guard's data source, or if a
   *     suspended transaction of this thread has admitted the same name
   * @throws org.springframework.dao.DataAccessException if the database refuses. After a {@link
   *     org.springframework.dao.ConcurrencyFailureException}, run the transaction again
   */
  public void admit(Lease lease) {
    admit(lease.name(), lease);
  }

  /**
   * Like {@link #admit(Lease)}, but for another resource than the lease's name. The transactions of
   * one resource take turns, so a job with keys can let them overlap with a resource for each key.
   * Every transaction on the same data has to name the same resource, with a lease of the same lock
   * or election.
   *
   * @param resource the resource's name, 1 to 255 bytes in UTF-8, no control characters
   * @param lease the lease under which the transaction writes
   * @throws IllegalArgumentException if the name is not allowed
   */
  public void admit(String resource, Lease lease) {
    // The token of a stopped attempt would be admitted, because the term continues.
    AttemptLease.refuseIfEnded(lease);
    Row row = new Row(transaction.dataSource(), table, resource);
    SuspendedClaims.refuseLocked(row, resource);
    transaction.executeOn(
        table,
        (Connection tx) -> {
          if (idle.isPresent()) {
            idle.get().limit(tx, transaction.isLocal());
          }
          guard.admit(tx, resource, lease.token());
          return true;
        });
    SuspendedClaims.add(row);
    LostLeases.refuse(lease);
  }

  private record Row(DataSource source, String table, String resource) {}

  /** Like {@link #admit}, but leaves the transaction usable if it may not write to the table. */
  Fencing.Answer admitIfWritable(String resource, Lease lease) {
    Fencing.Answer answer = transaction.writeIfAllowed(() -> admit(resource, lease));
    if (answer != Fencing.Answer.ADMITTED && idle.isPresent()) {
      // Without the guard's row, an idle transaction does not block a successor.
      idle.get().lift();
    }
    return answer;
  }

  /** Creates the table if it does not exist, outside the current transaction. */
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
