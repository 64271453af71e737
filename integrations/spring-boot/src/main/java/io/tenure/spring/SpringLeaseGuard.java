package io.tenure.spring;

import io.tenure.Lease;
import io.tenure.postgres.PostgresBackend;
import java.sql.PreparedStatement;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;

/**
 * Ties Spring's transactions to leases that are kept in the same PostgreSQL database: {@link
 * PostgresBackend#require} on the connection of the present transaction. Unlike {@link
 * SpringFencingGuard} it needs no table, and accepts shared leases and sets of locks.
 *
 * <p>Spring Boot makes one for the application's data source when it is injected. In a JTA
 * transaction it has to be a bean, and its data source one that takes part. Thread-safe.
 */
public final class SpringLeaseGuard implements BeanFactoryAware {
  private final PresentTransaction transaction;
  private final PostgresBackend backend;

  /**
   * Creates a guard. Does no I/O.
   *
   * @param dataSource the one that the transaction manager has
   */
  public SpringLeaseGuard(DataSource dataSource) {
    transaction = new PresentTransaction(dataSource);
    backend = PostgresBackend.using(dataSource);
  }

  /** Called by Spring. */
  @Override
  public void setBeanFactory(BeanFactory beans) {
    transaction.findJtaIn(beans);
  }

  /**
   * Fails if the lease is over; otherwise no other client can hold its name before the present
   * transaction ends. Does I/O. Call it before anything is read, and release the lease after the
   * commit.
   *
   * @param lease the lease under which the transaction writes
   * @throws io.tenure.LeaseLostException if it is over, or is not one of this database
   * @throws IllegalStateException if there is no transaction of this guard's data source
   * @throws org.springframework.dao.DataAccessException if the database fails
   */
  public void require(Lease lease) {
    transaction.execute(
        connection -> {
          backend.require(connection, lease);
          return true;
        });
  }

  /** Tells whether this guard can protect a lease. Needs no transaction. */
  boolean canRequire(Lease lease) {
    return transaction.ask(
        connection ->
            connection.getMetaData().getDatabaseProductName().equals("PostgreSQL")
                && backend.isStoredIn(connection, lease));
  }

  /** Tells whether this guard's database has a table. Needs no transaction. */
  boolean hasTable(String name) {
    return transaction.ask(
        connection -> {
          try (PreparedStatement query =
              connection.prepareStatement("SELECT WHERE to_regclass(?) IS NOT NULL")) {
            query.setString(1, name);
            return query.executeQuery().next();
          }
        });
  }
}
