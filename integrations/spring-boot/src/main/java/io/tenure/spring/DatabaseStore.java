package io.tenure.spring;

import io.tenure.postgres.PostgresBackend;
import io.tenure.spi.Backend;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Uses the application's database as the store, if no other store is configured. */
record DatabaseStore(DataSource source) {
  static final String BEAN = "tenureDatabaseStore";

  private static final String PRODUCT = "PostgreSQL";

  /**
   * Creates the backend. It asks the database for its product name, because a test may have
   * replaced PostgreSQL with another database.
   *
   * @throws IllegalArgumentException if the database is not PostgreSQL
   */
  Backend backend(StoreUri.Database settings) {
    String product;
    try (Connection connection = source.getConnection()) {
      product = connection.getMetaData().getDatabaseProductName();
    } catch (SQLException e) {
      // The database is down, so assume PostgreSQL. The client keeps retrying, and its health
      // report shows the reason.
      product = PRODUCT;
    }
    if (!product.equals(PRODUCT)) {
      throw new IllegalArgumentException(
          "tenure.store is not set, and the application's database is "
              + product
              + ", which cannot keep leases: name a store, or for a test set tenure.store=memory:"
              + " and add the dependency io.tenure:tenure-backend-inmemory");
    }
    PostgresBackend.Builder builder = PostgresBackend.builder(source);
    settings.schema().ifPresent(builder::schema);
    settings.pollEvery().ifPresent(builder::pollEvery);
    return builder.build();
  }
}
