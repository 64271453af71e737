package io.tenure.postgres;

import io.tenure.spi.Enqueued;
import io.tenure.spi.Entry;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.QueueName;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Adds the entries of one session. */
final class Enqueuing {
  /** OFFSET keeps the planner from a join, which would read what is below the floors. */
  private static final String WITH_PRESENT =
      """
      WITH n AS (SELECT * FROM unnest(:queues, :floors, :ids, :kinds, :payloads)
        n (queue, floor, id, kind, payload)),
      live AS (%s),
      present AS (SELECT e.* FROM n, LATERAL (
        SELECT ctid AS place, queue, revision, id, kind, session FROM tenure_entry
        WHERE queue = n.queue AND revision >= n.floor OFFSET 0) e WHERE (TABLE live))
      """
          .formatted(Sessions.STATE);

  /** The gaps: the revision, the size of a set, its condition, and lateness. */
  private static final String INSERT =
      WITH_PRESENT
          + """
      , missing AS (SELECT * FROM n WHERE (TABLE live)
        AND NOT EXISTS (SELECT FROM present WHERE queue = n.queue AND id = n.id OFFSET 0)
        AND NOT EXISTS (SELECT FROM tenure_withdrawn
          WHERE session = :session AND queue = n.queue AND id = n.id OFFSET 0)),
      added AS (
        INSERT INTO tenure_entry (queue, revision, id, kind, session, together, payload)
        SELECT queue, %s, id, kind, :session, %s, payload FROM missing WHERE %s
        RETURNING queue, revision, id, kind, session)
      SELECT queue, revision, id, kind, session, NULL, EXISTS (SELECT FROM tenure_session s
        WHERE s.id = session AND s.id <> :session AND %s OFFSET 0) FROM present
      UNION ALL SELECT *, NULL, false FROM added ORDER BY revision""";

  /** Independent entries, each with a revision of its own. Needs the locks of their queues. */
  static final String EACH =
      INSERT.formatted("nextval('tenure_revision')", "1", "true", Expiry.isLate(1));

  /** A set of entries, after the removal of what is left of an earlier attempt. */
  private static final Sql ALL =
      Sql.transaction(
          Entries.LOCK,
          WITH_PRESENT
              + """
          , own AS (SELECT place FROM present JOIN n USING (queue, id) WHERE session = :session)
          DELETE FROM tenure_entry WHERE ctid = ANY (ARRAY (TABLE own))
            AND (SELECT count(*) FROM own) < cardinality(:queues)""",
          INSERT.formatted(
              "(SELECT nextval('tenure_revision'))",
              "cardinality(:queues)",
              "(SELECT count(*) FROM missing) = cardinality(:queues)",
              Expiry.isLate(1)));

  /**
   * The lock first, so that a request that is applied later finds the withdrawal. It is deleted
   * with the session. The sum keeps the planner from the index of sessions, which has no floor.
   */
  private static final Sql WITHDRAW =
      Sql.transaction(
          Entries.LOCK,
          """
          INSERT INTO tenure_withdrawn (session, queue, id)
          SELECT id, :queue, :id FROM tenure_session WHERE id = :session ON CONFLICT DO NOTHING""",
          """
          DELETE FROM tenure_entry gone
          WHERE queue = :queue AND revision >= :floor AND id = :id AND session + 0 = :session
          RETURNING
          """
              + Entries.NOTIFY_WAITER);

  private static final int MOST_FLOORS = 1_000;

  private final long session;

  /**
   * The revision of the first entry that was seen in a queue. New ones only join at the end, so
   * there is nothing below it, but the remains of deleted rows, which would cost time until they
   * are vacuumed. Valid in one history only, as the session is.
   */
  private final Map<QueueName, Long> floors = new ConcurrentHashMap<>();

  Enqueuing(long session) {
    this.session = session;
  }

  long floor(QueueName queue) {
    return floors.getOrDefault(queue, 0L);
  }

  /** The parameters of {@link #EACH}. */
  Map<String, Object> values(Map<QueueName, EntrySpec> specs) {
    return Map.of(
        "queues", Entries.paths(specs.keySet().stream()),
        "locked", Entries.paths(specs.keySet().stream()),
        "floors", specs.keySet().stream().map(this::floor).toArray(Long[]::new),
        "ids", specs.values().stream().map(EntrySpec::id).toArray(String[]::new),
        "kinds", specs.values().stream().map(EntrySpec::kind).toArray(String[]::new),
        "payloads", specs.values().stream().map(EntrySpec::payload).toArray(byte[][]::new),
        "session", session);
  }

  /** Adds all entries or none, and returns the rows of their queues. */
  List<Row> all(Connection connection, Map<QueueName, EntrySpec> specs) throws SQLException {
    return ALL.last(connection, values(specs));
  }

  /** The other sessions in these queues that seem to be dead. */
  static Long[] late(List<Row> rows) {
    return rows.stream().filter(row -> row.flag(6)).map(row -> row.number(4)).toArray(Long[]::new);
  }

  /** Finds the entries in the rows of their queues; empty if one is missing. */
  Optional<List<Enqueued>> answers(List<Row> rows, Map<QueueName, EntrySpec> specs) {
    List<Entry> entries = Entries.entries(rows);
    List<Enqueued> answers = new ArrayList<>();
    specs.forEach(
        (queue, spec) ->
            answer(entries.stream().filter(entry -> entry.queue().equals(queue)).toList(), spec)
                .ifPresent(answers::add));
    return answers.size() == specs.size() ? Optional.of(answers) : Optional.empty();
  }

  private Optional<Enqueued> answer(List<Entry> queue, EntrySpec spec) {
    for (int i = 0; i < queue.size(); i++) {
      Entry entry = queue.get(i);
      if (entry.id().equals(spec.id()) && entry.locator().equals(Long.toString(session))) {
        if (floors.size() >= MOST_FLOORS) {
          floors.clear();
        }
        floors.merge(entry.queue(), queue.get(0).revision(), Math::max);
        return Optional.of(new Enqueued(entry, queue.subList(0, i), entry.revision()));
      }
    }
    return Optional.empty();
  }

  boolean withdraw(Connection connection, QueueName queue, String id) throws SQLException {
    Map<String, ?> values =
        Map.of(
            "locked",
            new String[] {queue.path()},
            "queue",
            queue.path(),
            "floor",
            floor(queue),
            "id",
            id,
            "session",
            session);
    return !WITHDRAW.last(connection, values).isEmpty();
  }
}
