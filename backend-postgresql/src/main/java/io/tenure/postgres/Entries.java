package io.tenure.postgres;

import static java.util.stream.Collectors.toSet;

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
import java.util.Set;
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
        SELECT hashtextextended(each(:queues), 74656) AS key ORDER BY key) keys""";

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

  private static final Sql LOOK =
      Sql.transaction(
          """
          SELECT (%s), e.revision IS NOT NULL, CASE WHEN w.own THEN e.payload END
          FROM unnest(:queues, :revisions, :sessions, :own)
            WITH ORDINALITY w (queue, revision, session, own, nth)
          LEFT JOIN LATERAL (SELECT revision, payload FROM tenure_entry
            WHERE queue = w.queue AND revision = w.revision OFFSET 0) e ON true
          ORDER BY w.nth"""
              .formatted(Sessions.state("w.session")));

  private static final Sql QUEUES =
      Sql.transaction(
          """
          SELECT DISTINCT substr(queue, length(:directory) + 2) FROM tenure_entry
          WHERE queue >= :directory || '/' AND queue < :directory || '0'
            AND strpos(substr(queue, length(:directory) + 2), '/') = 0""");

  /** It does not wait for a user's transaction that keeps a row. */
  private static final Sql REMOVE =
      Sql.locked(
          LOCK,
          """
          DELETE FROM tenure_entry gone WHERE ctid = ANY (ARRAY (
            SELECT (SELECT ctid FROM tenure_entry
              WHERE queue = n.queue AND revision = n.revision AND id = n.id FOR UPDATE SKIP LOCKED)
            FROM (SELECT each(:queues) queue, each(:revisions) revision, each(:ids) id) n))
          RETURNING queue,
          """
              + NOTIFY_WAITER);

  private static final Sql FIND =
      Sql.transaction(
          """
          SELECT 1 FROM tenure_entry
          WHERE queue = :queue AND revision = :revision AND id = :id""");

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

  /** Returns a row for each watch, as {@link EntryWatch#seen} takes it. */
  static List<Row> look(Connection connection, List<EntryWatch> watches) throws SQLException {
    return LOOK.last(
        connection,
        Map.of(
            "queues", paths(watches.stream().map(watch -> watch.entry.queue())),
            "revisions", watches.stream().map(watch -> watch.entry.revision()).toArray(Long[]::new),
            "sessions", watches.stream().map(watch -> watch.session).toArray(Long[]::new),
            "own", watches.stream().map(watch -> watch.own).toArray(Boolean[]::new)));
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

  /**
   * Removes entries of different queues.
   *
   * @return the paths of the queues in which it has. Other entries were gone, or a transaction
   *     keeps them
   */
  static Set<String> remove(Connection connection, List<Entry> entries) throws SQLException {
    Map<String, ?> values =
        Map.of(
            "queues", paths(entries.stream().map(Entry::queue)),
            "revisions", entries.stream().map(Entry::revision).toArray(Long[]::new),
            "ids", entries.stream().map(Entry::id).toArray(String[]::new));
    return REMOVE.last(connection, values).stream().map(row -> row.text(0)).collect(toSet());
  }

  static boolean exists(Connection connection, Entry entry) throws SQLException {
    Map<String, ?> values =
        Map.of("queue", entry.queue().path(), "revision", entry.revision(), "id", entry.id());
    return !FIND.last(connection, values).isEmpty();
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
