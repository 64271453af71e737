package io.tenure.postgres;

import io.tenure.spi.Detail;
import io.tenure.spi.Entry;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.QueueName;
import io.tenure.spi.QueueView;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The rows of queues, which any client may read, change and remove. */
final class Entries {
  static final QueueView NONE = new QueueView(List.of(), 0);

  /**
   * Each change of a queue holds its lock until the commit. So revisions grow in the order of
   * commits, and who enqueues sees everything that is ahead. In the order of the keys, so that two
   * transactions never wait for each other.
   */
  static final String LOCK =
      """
      SELECT pg_advisory_xact_lock(key) FROM (
        SELECT hashtextextended(unnest(:locked), 74656) AS key ORDER BY key) keys""";

  /**
   * For a deleted row named "gone". Under the queue's lock, either this finds the waiter, or the
   * waiter finds the row gone. Commits that notify wait for each other in the whole server, so
   * there is none without a waiter.
   */
  static final String NOTIFY_WAITER =
      """
      (SELECT pg_notify('tenure', gone.revision || ' ' || gone.queue) FROM tenure_entry
        WHERE queue = gone.queue AND revision > gone.revision LIMIT 1)""";

  private static final String ROWS =
      """
          SELECT queue, revision, id, kind, session, CASE WHEN :payloads THEN payload END
          FROM tenure_entry WHERE queue = :queue AND revision >= :floor ORDER BY revision""";

  private static final Sql READ = Sql.transaction(ROWS);
  private static final Sql READ_AGAIN = Sql.transaction(Sessions.STATE, ROWS);

  private static final Sql QUEUES =
      Sql.transaction(
          """
          SELECT DISTINCT substr(queue, length(:directory) + 2) FROM tenure_entry
          WHERE queue >= :directory || '/' AND queue < :directory || '0'
            AND strpos(substr(queue, length(:directory) + 2), '/') = 0""");

  /**
   * Has a row for each entry that was there: its queue, and whether it is gone now. It does not
   * wait for a user's transaction that keeps one.
   */
  static final String REMOVE =
      """
      WITH found AS (SELECT e.* FROM unnest(:left, :revisions, :leavers) n (queue, revision, id),
        LATERAL (SELECT ctid AS place, queue FROM tenure_entry
          WHERE queue = n.queue AND revision = n.revision AND id = n.id OFFSET 0) e),
      deleted AS (DELETE FROM tenure_entry gone WHERE ctid = ANY (ARRAY (
        SELECT ctid FROM tenure_entry WHERE ctid = ANY (ARRAY (SELECT place FROM found))
        FOR UPDATE SKIP LOCKED)) RETURNING queue, %s)
      SELECT queue, queue = ANY (ARRAY (SELECT queue FROM deleted)) FROM found"""
          .formatted(NOTIFY_WAITER);

  private static final Sql REMOVE_ONE = Sql.transaction(LOCK, REMOVE);

  private static final Sql UPDATE =
      Sql.transaction(
          """
          UPDATE tenure_entry SET payload = :payload
          WHERE queue = :queue AND revision = :revision AND id = :id
          RETURNING pg_notify('tenure', revision || ' ' || queue)""");

  private Entries() {}

  static QueueView read(Connection connection, QueueName queue, Detail detail) throws SQLException {
    Map<String, ?> values =
        Map.of("queue", queue.path(), "floor", 0L, "payloads", detail == Detail.PAYLOADS);
    return new QueueView(entries(READ.last(connection, values)), 0);
  }

  /** For a waiter, whose floor and whose grant are valid only in the history of its session. */
  static QueueView readAgain(Connection connection, long session, QueueName queue, long floor)
      throws SQLException {
    List<List<Row>> found =
        READ_AGAIN.run(
            connection,
            Map.of("session", session, "queue", queue.path(), "floor", floor, "payloads", false));
    Sessions.check(session, found.get(0));
    return new QueueView(entries(found.get(1)), 0);
  }

  /** Leaves out what other programs have written. */
  static List<Entry> entries(List<Row> rows) {
    return rows.stream()
        .filter(row -> EntrySpec.isId(row.text(2)) && EntrySpec.isKind(row.text(3)))
        .map(Entries::entry)
        .toList();
  }

  private static Entry entry(Row row) {
    return new Entry(
        new QueueName(row.text(0)),
        row.text(2),
        row.text(3),
        row.number(1),
        row.number(1),
        Long.toString(row.number(4)),
        row.has(5) ? Optional.of(row.bytes(5)) : Optional.empty());
  }

  static List<String> queues(Connection connection, String directory) throws SQLException {
    return QUEUES.last(connection, Map.of("directory", directory)).stream()
        .map(row -> row.text(0))
        .toList();
  }

  static String[] paths(Stream<QueueName> queues) {
    return queues.map(QueueName::path).toArray(String[]::new);
  }

  /** The parameters of {@link #REMOVE}. */
  static Map<String, Object> removal(List<Entry> entries) {
    String[] queues = paths(entries.stream().map(Entry::queue));
    return Map.of(
        "locked",
        queues,
        "left",
        queues,
        "revisions",
        entries.stream().map(Entry::revision).toArray(Long[]::new),
        "leavers",
        entries.stream().map(Entry::id).toArray(String[]::new));
  }

  static List<Row> remove(Connection connection, Entry entry) throws SQLException {
    return REMOVE_ONE.last(connection, removal(List.of(entry)));
  }

  static boolean update(Connection connection, Entry entry, byte[] payload) throws SQLException {
    Map<String, ?> values =
        Map.of(
            "queue",
            entry.queue().path(),
            "revision",
            entry.revision(),
            "id",
            entry.id(),
            "payload",
            payload);
    return !UPDATE.last(connection, values).isEmpty();
  }
}
