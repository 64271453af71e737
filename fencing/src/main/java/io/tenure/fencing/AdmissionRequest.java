package io.tenure.fencing;

import io.tenure.FencingToken;
import io.tenure.internal.fencing.IdleLimit;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/// What a transaction presents to a [JdbcFencingGuard]. Statements refer to its values as
/// `:resource`, `:token`, `:exclusive`, `:sequence` and `:idle_millis`.
///
/// @param sequence a sequence number, none, or on MySQL [RollbackMarks#FIRST]
/// @param limit the idle limit that the transaction gets with this admission
record AdmissionRequest(
    String resource, FencingToken token, long sequence, Optional<IdleLimit> limit) {
  static AdmissionRequest of(String resource, FencingToken token) {
    return new AdmissionRequest(resource, token, HighWaterMark.NO_SEQUENCE, Optional.empty());
  }

  AdmissionRequest withSequence(long number) {
    return new AdmissionRequest(resource, token, number, limit);
  }

  AdmissionRequest withLimit(Optional<IdleLimit> idleLimit) {
    return new AdmissionRequest(resource, token, sequence, idleLimit);
  }

  /// Returns the statements together with those that set the idle limit.
  NamedSql limited(NamedSql sql) throws SQLException {
    return limit.isPresent()
        ? new NamedSql(limit.get().setWith(sql.text()), sql.parameters())
        : sql;
  }

  /// Runs a statement, and returns its count.
  int update(Connection tx, NamedSql sql) throws SQLException {
    return Sql.update(tx, sql.text(), values(sql));
  }

  /// Runs statements on PostgreSQL, as [Sql#queryLast] does.
  <T> List<T> queryLast(Connection tx, NamedSql sql, Sql.Reader<T> reader) throws SQLException {
    return Sql.queryLast(tx, sql.text(), values(sql), reader);
  }

  /// Runs statements on PostgreSQL, as [Sql#commit] does.
  void commit(Connection tx, NamedSql sql) throws SQLException {
    Sql.commit(tx, sql.text(), values(sql));
  }

  private List<Object> values(NamedSql sql) {
    return sql.parameters().stream().map(this::value).toList();
  }

  private Object value(String name) {
    return switch (name) {
      case "resource" -> resource;
      case "sequence" -> sequence;
      case "exclusive" -> token.isShared() ? 0 : token.value();
      case "idle_millis" -> limit.orElseThrow().millis();
      default -> token.value();
    };
  }
}
