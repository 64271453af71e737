package io.tenure.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.postgresql.PGConnection;
import org.postgresql.jdbc.PreferQueryMode;

/** The tables of a client: checked before its first request, and created before its first write. */
final class Tables {
  static final int FORMAT = 1;

  /**
   * Which server's history, and which tables, a session belongs to. It changes when a standby takes
   * over, since a new timeline begins, and when a dump is restored, since the table is another one.
   */
  static final String HISTORY =
      """
      (SELECT system_identifier || '/' || left(pg_walfile_name(pg_current_wal_lsn()), 8) || '/'
        || current_database() || '/' || 'tenure_entry'::regclass::oid FROM pg_control_system())""";

  /**
   * Transactions may be missing in a new history, and the sequence may be behind what was given
   * out. So it continues from the microseconds since 1970, which it never overtakes: they fit into
   * 54 bits until 2540.
   */
  static final String ADOPT =
      """
      WITH moved AS (
        UPDATE tenure_server SET id = %1$s WHERE id <> %1$s RETURNING id)
      SELECT setval('tenure_revision', greatest(nextval('tenure_revision'),
        (extract(epoch FROM clock_timestamp()) * 1000000)::bigint)) FROM moved"""
          .formatted(HISTORY);

  /** They speak the protocol, but their locks, snapshots and sequences differ. */
  private static final Map<String, String> OTHERS =
      Map.of("CockroachDB", "CockroachDB", "-YB-", "YugabyteDB");

  private static final Sql FIND =
      Sql.transaction("SELECT to_regclass('tenure_server') IS NOT NULL");
  private static final Sql VERSION = Sql.single("SELECT version()");
  private static final Sql READ_FORMAT = Sql.single("SELECT format FROM tenure_server");

  /** Several replicas may start at once on an empty database. */
  private static final Sql LOCK =
      Sql.begin(
          "SET LOCAL idle_in_transaction_session_timeout = '10s'",
          "SELECT pg_advisory_xact_lock(74656)",
          "SELECT 1 FROM pg_tables WHERE schemaname = current_schema AND tablename = 'tenure_server'");

  private volatile boolean prepared;

  /** The statements that create the tables. */
  static String sql() {
    try (InputStream in = Tables.class.getResourceAsStream("tables.sql")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("the SQL of the tables cannot be read", e);
    }
  }

  /** Creates missing tables. */
  static void create(Connection connection) throws SQLException {
    // Creating an index again would wait for the clients that are at work already.
    boolean missing = LOCK.last(connection, Map.of()).isEmpty();
    try (Statement statement = connection.createStatement()) {
      statement.execute((missing ? sql() : "") + "COMMIT");
    }
  }

  /** Comes before a write: checks the connection, and creates the tables unless they exist. */
  void prepare(Connection connection) throws SQLException {
    if (connection.isWrapperFor(PGConnection.class)
        && connection.unwrap(PGConnection.class).getPreferQueryMode() == PreferQueryMode.SIMPLE) {
      throw new StoreException(
          Outcome.REFUSED,
          "with preferQueryMode=simple the driver sends a transaction in parts, and arrays without"
              + " their types: give Tenure connections with another mode. Behind PgBouncer,"
              + " prepareThreshold=0 is enough");
    }
    if (!exist(connection)) {
      createOrExplain(connection);
      checkFormat(connection);
    }
  }

  /** Whether there are tables, which it checks. Asks only until it has found them. */
  boolean exist(Connection connection) throws SQLException {
    if (!prepared) {
      checkServer(VERSION.last(connection, Map.of()).get(0).text(0));
      if (FIND.last(connection, Map.of()).get(0).flag(0)) {
        checkFormat(connection);
      }
    }
    return prepared;
  }

  private void checkFormat(Connection connection) throws SQLException {
    List<Row> format = READ_FORMAT.last(connection, Map.of());
    if (format.size() != 1 || format.get(0).number(0) != FORMAT) {
      throw new StoreException(
          Outcome.REFUSED,
          "the tables in this database have another format than "
              + FORMAT
              + ", the only one that this version of Tenure knows");
    }
    prepared = true;
  }

  static void checkServer(String version) {
    OTHERS.forEach(
        (mark, name) -> {
          if (version.contains(mark)) {
            throw new StoreException(
                Outcome.REFUSED,
                "this is "
                    + name
                    + ", on which Tenure's locks would not exclude each other: use PostgreSQL");
          }
        });
  }

  private static void createOrExplain(Connection connection) throws SQLException {
    try {
      create(connection);
    } catch (SQLException e) {
      if (Failures.of(e, true).outcome() != Outcome.REFUSED) {
        throw e;
      }
      throw new StoreException(
          Outcome.REFUSED,
          "this database has no tables for Tenure, and they cannot be created: "
              + e.getMessage()
              + ". Run this SQL as a role that may, or give it to Flyway or Liquibase: the cause of"
              + " this error has it, and PostgresBackend.tablesSql() returns it",
          // A message of ours is one line of bounded length.
          new SQLException(sql(), e.getSQLState(), e));
    }
  }
}
