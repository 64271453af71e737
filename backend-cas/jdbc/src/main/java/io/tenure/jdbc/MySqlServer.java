package io.tenure.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * What a server of MySQL or MariaDB says about itself.
 *
 * @param idVariable the variable that distinguishes a primary from its replicas
 * @param id the value of that variable
 * @param isDurable whether every commit is on disk before it is acknowledged
 * @param startSecond when the server started, in seconds since 1970; 0 if the server is durable
 */
record MySqlServer(
    String idVariable,
    String id,
    boolean isReadOnly,
    boolean isDurable,
    long startSecond,
    Instant time) {
  /** Amazon Aurora's readers set only the second variable. */
  private static final String READ_ONLY = "(@@global.read_only OR @@global.innodb_read_only)";

  /** With a binary log, crash recovery rolls back the transactions that the log lacks. */
  private static final String DURABLE =
      "@@global.innodb_flush_log_at_trx_commit IN (1, 3)"
          + " AND (NOT @@global.log_bin OR @@global.sync_binlog = 1)";

  static boolean isReadOnly(Connection connection) throws SQLException {
    return Sql.of("SELECT " + READ_ONLY).queryText(connection).equals("1");
  }

  /**
   * Asks the server.
   *
   * @param suffix {@code " FOR UPDATE"} makes a proxy send the query to the primary
   */
  static MySqlServer ask(Connection connection, boolean isMariaDb, String suffix)
      throws SQLException {
    String idVariable = isMariaDb ? "server_id" : "server_uuid";
    // Uptime and UNIX_TIMESTAMP() both use the statement's start, so their difference is constant.
    String start =
        "(SELECT UNIX_TIMESTAMP() - variable_value FROM %s.global_status WHERE variable_name = 'Uptime')"
            .formatted(isMariaDb ? "information_schema" : "performance_schema");
    String micros = "TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6))";
    return Sql.of(
            "SELECT @@global.%s, %s, %s, IF(%s, 0, %s), %s%s"
                .formatted(idVariable, READ_ONLY, DURABLE, DURABLE, start, micros, suffix))
        .query(connection, row -> read(idVariable, row));
  }

  private static MySqlServer read(String idVariable, ResultSet row) throws SQLException {
    row.next();
    boolean isDurable = row.getInt(3) == 1;
    return new MySqlServer(
        idVariable,
        // The id becomes a part of every statement.
        row.getString(1).replaceAll("[^0-9A-Za-z-]", ""),
        row.getInt(2) == 1,
        isDurable,
        row.getLong(4),
        Instant.EPOCH.plus(row.getLong(5), ChronoUnit.MICROS));
  }

  /** Returns a text that changes whenever acknowledged writes may have been lost. */
  String identity() {
    return idVariable + "=" + id + (isDurable ? "" : ",started=" + startSecond);
  }

  /**
   * Returns a condition that is true as long as this server answers and is writable. Otherwise the
   * addition overflows, which is an error in every SQL mode.
   */
  String condition() {
    String isSame = "@@global.%s = '%s' AND NOT %s".formatted(idVariable, id, READ_ONLY);
    if (!isDurable) {
      // UUID_SHORT() is the only cheap way to the start time: bits 24 to 55 are that second, plus 1
      // for every 16 million calls. A server that restarts after this moment has a later value.
      long latestStart = Math.max(startSecond, time.getEpochSecond() - 1);
      isSame += " AND ((UUID_SHORT() >> 24) & 4294967295) <= " + latestStart;
    }
    return "~0 + (NOT (" + isSame + ")) > 0";
  }
}
