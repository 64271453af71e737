package io.tenure.fencing;

import io.tenure.internal.fencing.Dialect;

/// What an admission does to its resource's row, as the parts of a statement. In MySQL, an
/// assignment sees the results of those before it, so the ones that need the old token come before
/// the one that replaces it.
///
/// @param condition whether the row admits the request
/// @param sequence the new value of `last_sequence`
/// @param tokens the assignments of the two tokens
@SuppressWarnings("InlineFormatString") // As constants, the statements can be explained.
record RowChange(String condition, String sequence, String tokens) {
  /// The SQL expression for a row's greatest exclusive token. It falls back to `token`, because
  /// `exclusive_token` is NULL in rows that were written before that column was added.
  static final String EXCLUSIVE_TOKEN = "COALESCE(exclusive_token, token)";

  /// Creates a missing row under a condition. It names no key, which may have a tenant's column.
  private static final String POSTGRES_NEW_ROW =
      """
      INSERT INTO %1$s (resource, token, exclusive_token, last_sequence)
        SELECT :resource, :token, :exclusive, 0
        WHERE %2$s AND NOT EXISTS (SELECT FROM %1$s WHERE resource = :resource)
        ON CONFLICT DO NOTHING;
      """;

  private static final String BOTH_TOKENS = "token = :token, exclusive_token = :token";

  /// Only exclusive tokens use sequence numbers, and a new one resets the column.
  private static final RowChange EXCLUSIVE =
      new RowChange(
          "token <= :token", "CASE WHEN token < :token THEN 0 ELSE last_sequence END", BOTH_TOKENS);

  private static final RowChange NUMBERED =
      new RowChange(
          "(token < :token OR (token = :token AND last_sequence < :sequence))",
          ":sequence",
          BOTH_TOKENS);

  private static final RowChange SHARED =
      new RowChange(
          EXCLUSIVE_TOKEN + " <= :token",
          "last_sequence",
          "exclusive_token = %s, token = CASE WHEN token < :token THEN :token ELSE token END"
              .formatted(EXCLUSIVE_TOKEN));

  private static final RowChange MARKING_EXCLUSIVE = EXCLUSIVE.marking();
  private static final RowChange MARKING_SHARED = SHARED.marking();

  static RowChange of(AdmissionRequest request) {
    boolean isMarking = request.sequence() == RollbackMarks.FIRST;
    if (request.token().isShared()) {
      return isMarking ? MARKING_SHARED : SHARED;
    }
    if (request.sequence() > HighWaterMark.NO_SEQUENCE) {
      return NUMBERED;
    }
    return isMarking ? MARKING_EXCLUSIVE : EXCLUSIVE;
  }

  /// Also sets a rollback mark unless there is a sequence number, and refuses a marked row.
  private RowChange marking() {
    return new RowChange(
        "%s AND %s >= 0".formatted(condition, sequence),
        "COALESCE(NULLIF(%s, 0), :sequence)".formatted(sequence),
        tokens);
  }

  /// Returns the UPDATE of an existing row.
  String update(String table, Dialect dialect) {
    return "UPDATE %s SET last_sequence = %s, %s WHERE %s = :resource AND %s"
        .formatted(table, sequence, tokens, FenceSchema.key(dialect), condition);
  }

  /// Returns the statements for PostgreSQL that create a missing row, and end in its UPDATE.
  ///
  /// @param when the SQL condition under which they take effect
  String insertAndUpdate(String table, String when) {
    return POSTGRES_NEW_ROW.formatted(table, when)
        + update(table, Dialect.POSTGRESQL)
        + " AND "
        + when;
  }
}
