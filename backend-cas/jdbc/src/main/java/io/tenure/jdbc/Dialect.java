package io.tenure.jdbc;

import io.tenure.cas.CasDriver.Server;
import io.tenure.cas.CasDriver.Stored;
import io.tenure.cas.CasDriver.Swap;
import io.tenure.internal.support.Causes;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** What differs between the databases, for one driver. Implementations are thread-safe. */
interface Dialect {
  String TABLE = "tenure_record";

  /** Returns the table's qualified name. */
  String table();

  /** Begins a statement. */
  default Sql begin() {
    return new Sql();
  }

  /** Returns a condition that is true on the expected server, and raises an error on any other. */
  default String serverCondition() {
    return "TRUE";
  }

  /** Returns the statement that inserts the absent records. */
  Sql insertAbsent(SortedMap<String, Stored> records);

  /**
   * Adds a subquery that counts the records of a swap. By default the subquery counts the records
   * that exist, and a record with another tag fails the statement by violating NOT NULL.
   */
  default void addCount(Sql sql, List<Swap> swaps) {
    sql.add("SELECT COUNT(*) FROM " + table() + " WHERE name IN (")
        .addEach(swaps, ",", swap -> Sql.of("?", swap.key()))
        .add(")");
  }

  /** Returns the server's identity and time. An embedded database has those of this host. */
  default Server server(Connection connection) throws SQLException {
    return new Server("-", Instant.now());
  }

  /** Throws a {@link StoreException} if the next statement must not be sent. */
  default void beforeStatement(Connection connection) throws SQLException {}

  /** Returns the size limit of a statement. */
  default long maxStatementBytes() {
    return Long.MAX_VALUE;
  }

  /** Returns whether a statement was rolled back because another client's write came first. */
  boolean isConflict(SQLException e);

  /** Tells what is known about a statement that failed. This method may use the connection. */
  StoreException explain(Connection connection, SQLException e);

  /** Fills a row's three parameters with the key, the tag and the value. */
  static Sql row(String text, Map.Entry<String, Stored> record) {
    return Sql.of(text, record.getKey(), record.getValue().tag(), record.getValue().value());
  }

  static StoreException failure(Outcome outcome, SQLException e) {
    return new StoreException(outcome, Causes.message(e), e);
  }

  static StoreException tableIsGone(String table, SQLException e) {
    return new StoreException(Outcome.STORE_REGRESSED, "the table " + table + " was dropped", e);
  }

  static StoreException cannotCreate(String createTable, SQLException e) {
    return new StoreException(
        Outcome.REFUSED,
        "Tenure cannot create its table. A user who may create tables can run: %s; the database says: %s"
            .formatted(createTable, e.getMessage()),
        e);
  }
}
