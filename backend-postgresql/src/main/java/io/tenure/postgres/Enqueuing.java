package io.tenure.postgres;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import io.tenure.spi.Enqueued;
import io.tenure.spi.Entry;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.QueueName;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Adds the entries of one session. */
final class Enqueuing {
  private static final String FLOORS = "(SELECT each(:queues) queue, each(:floors) floor) n";

  private static final String WANTED =
      """
      (SELECT each(:queues) queue, each(:floors) floor, each(:ids) id, each(:kinds) kind,
        each(:payloads) payload) n""";

  /**
   * The rows of the queues, and whether their sessions seem to be dead. Here and below, OFFSET
   * keeps the planner from a join, which would read what is below the floors.
   */
  private static final String PRESENT =
      """
      SELECT e.* FROM %s, LATERAL (
        SELECT queue, revision, id, kind, session, NULL, EXISTS (SELECT FROM tenure_session s
          WHERE s.id = session AND s.id <> :session AND %s OFFSET 0)
        FROM tenure_entry WHERE queue = n.queue AND revision >= n.floor
        ORDER BY revision OFFSET 0) e"""
          .formatted(FLOORS, ExpiryQueries.isLate(1));

  /** Whether no other request has added the entry, or has withdrawn it. */
  private static final String IS_NEW =
      """
      NOT EXISTS (SELECT FROM tenure_entry
        WHERE queue = n.queue AND revision >= n.floor AND id = n.id OFFSET 0)
      AND NOT EXISTS (SELECT FROM tenure_withdrawn
        WHERE session = :session AND queue = n.queue AND id = n.id OFFSET 0)""";

  /**
   * Independent entries, each with a revision of its own. The queues are read before, when most of
   * them are empty. So there must not be two entries for one queue.
   */
  private static final Sql EACH =
      Sql.locked(Entries.LOCK, PRESENT, insert("nextval('tenure_revision')", "1", IS_NEW));

  /**
   * A set of entries, after the removal of what is left of an earlier attempt. The session's state
   * comes last: if it is live then, it was so for all statements.
   *
   * <p>A retry may find entries that the primary has committed and a synchronous standby still
   * lacks. A commit waits for the standby only if its transaction has written to the WAL. Locking
   * the session's row is such a write, so the answer always waits until the standby has the
   * entries.
   */
  private static final Sql ALL =
      Sql.locked(
          Entries.LOCK,
          """
          WITH own AS (SELECT e.* FROM %s, LATERAL (SELECT ctid AS place FROM tenure_entry
            WHERE queue = n.queue AND revision >= n.floor AND id = n.id AND session + 0 = :session
            OFFSET 0) e)
          DELETE FROM tenure_entry WHERE ctid = ANY (ARRAY (TABLE own))
            AND (SELECT count(*) FROM own) < cardinality(:queues) AND (%s)"""
              .formatted(WANTED, Sessions.STATE),
          insert(
              "(SELECT nextval('tenure_revision'))",
              "cardinality(:queues)",
              "(SELECT bool_and(%s) FROM %s)".formatted(IS_NEW, WANTED)),
          PRESENT,
          Sessions.STATE + " FOR KEY SHARE");

  /**
   * The lock first, so that a request that is applied later finds the withdrawal. It is deleted
   * with the session. The sum keeps the planner from the index of sessions, which has no floor.
   */
  private static final Sql WITHDRAW =
      Sql.locked(
          Entries.LOCK,
          """
          INSERT INTO tenure_withdrawn (session, queue, id)
          SELECT id, :queue, :id FROM tenure_session WHERE id = :session ON CONFLICT DO NOTHING""",
          """
          DELETE FROM tenure_entry gone
          WHERE queue = :queue AND revision >= :floor AND id = :id AND session + 0 = :session
          RETURNING
          """
              + Entries.NOTIFY_WAITER,
          Sessions.STATE);

  private static final int MAX_FLOORS = 1_000;

  /**
   * The revision of the first entry that was seen in a queue. New ones only join at the end, so
   * there is nothing below it, but the remains of deleted rows, which would cost time until they
   * are vacuumed. A floor is valid only for its session, which ends if the server loses writes.
   */
  private final Map<QueueName, Long> floors = new ConcurrentHashMap<>();

  long floor(QueueName queue) {
    return floors.getOrDefault(queue, 0L);
  }

  /** Returns the queue and the revision of each new entry. Adds none unless the session is live. */
  private static String insert(String revision, String together, String condition) {
    return """
        INSERT INTO tenure_entry (queue, revision, id, kind, session, together, payload)
        SELECT queue, %s, id, kind, :session, %s, payload FROM %s WHERE (%s) AND %s
        RETURNING queue, revision"""
        .formatted(revision, together, WANTED, Sessions.STATE, condition);
  }

  private Map<String, ?> values(Sessions.Key session, Map<QueueName, EntrySpec> specs) {
    return session.and(
        Map.of(
            "queues", Entries.paths(specs.keySet().stream()),
            "floors", specs.keySet().stream().map(this::floor).toArray(Long[]::new),
            "ids", specs.values().stream().map(EntrySpec::id).toArray(String[]::new),
            "kinds", specs.values().stream().map(EntrySpec::kind).toArray(String[]::new),
            "payloads", specs.values().stream().map(EntrySpec::payload).toArray(byte[][]::new)));
  }

  /**
   * The answers to an enqueue, and the other sessions in its queues that seem to be dead.
   *
   * @param enqueued for each queue
   */
  record Added(List<Enqueued> enqueued, Set<Long> late) {
    Added recordIn(RecentWrites.Answer answer) {
      enqueued.forEach(one -> answer.exists(one.self()));
      return this;
    }

    /** A repeated enqueue finds an older entry, which does not imply later departures. */
    Added recordWithQueuesIn(RecentWrites.Answer answer) {
      enqueued.forEach(one -> answer.hasAtMostAhead(one.self(), one.ahead().size()));
      return recordIn(answer);
    }
  }

  /**
   * Adds entries that do not depend on each other.
   *
   * @return those that this request has added, by the paths of their queues. For the others, {@link
   *     #all} finds out why not
   */
  Map<String, Added> each(Db db, Sessions.Key session, Map<QueueName, EntrySpec> specs)
      throws SQLException {
    List<List<Row>> found = EACH.run(db, values(session, specs));
    Map<String, List<Row>> present = found.get(0).stream().collect(groupingBy(row -> row.text(0)));
    Map<String, Added> added = new HashMap<>();
    for (Row row : found.get(1)) {
      QueueName queue = new QueueName(row.text(0));
      Entry own = own(session, queue, requireNonNull(specs.get(queue)), row.number(1));
      List<Row> ahead = present.getOrDefault(row.text(0), List.of());
      added.put(
          row.text(0), new Added(List.of(enqueued(own, Entries.entries(ahead))), late(ahead)));
    }
    return added;
  }

  private static Entry own(Sessions.Key session, QueueName queue, EntrySpec spec, long revision) {
    String locator = Long.toString(session.id());
    return new Entry(queue, spec.id(), spec.kind(), revision, revision, locator, Optional.empty());
  }

  /**
   * Adds all entries or none, or finds them.
   *
   * @throws StoreException if the session has ended, or an entry must not be created
   */
  Added all(Db db, Sessions.Key session, Map<QueueName, EntrySpec> specs) throws SQLException {
    List<List<Row>> found = ALL.run(db, values(session, specs));
    session.check(found.get(2));
    List<Entry> entries = Entries.entries(found.get(1));
    List<Enqueued> answers = new ArrayList<>();
    specs.forEach(
        (queue, spec) -> answers.add(enqueued(find(session, entries, queue, spec), entries)));
    return new Added(answers, late(found.get(1)));
  }

  private static Entry find(
      Sessions.Key session, List<Entry> entries, QueueName queue, EntrySpec spec) {
    return entries.stream()
        .filter(entry -> entry.queue().equals(queue) && entry.id().equals(spec.id()))
        .filter(entry -> entry.locator().equals(Long.toString(session.id())))
        .findFirst()
        .orElseThrow(
            () ->
                new StoreException(
                    Outcome.REFUSED,
                    spec + " in " + queue + " was withdrawn, or belongs to another session"));
  }

  private Enqueued enqueued(Entry own, List<Entry> entries) {
    List<Entry> ahead =
        entries.stream()
            .filter(entry -> entry.queue().equals(own.queue()) && entry.revision() < own.revision())
            .sorted(Comparator.comparingLong(Entry::revision))
            .toList();
    if (floors.size() >= MAX_FLOORS) {
      floors.clear();
    }
    floors.merge(own.queue(), (ahead.isEmpty() ? own : ahead.get(0)).revision(), Math::max);
    return new Enqueued(own, ahead, own.revision());
  }

  private static Set<Long> late(List<Row> rows) {
    return rows.stream().filter(row -> row.flag(6)).map(row -> row.number(4)).collect(toSet());
  }

  boolean withdraw(Db db, Sessions.Key session, QueueName queue, String id) throws SQLException {
    String[] queues = {queue.path()};
    Map<String, ?> values =
        Map.of("queues", queues, "queue", queue.path(), "floor", floor(queue), "id", id);
    List<List<Row>> found = WITHDRAW.run(db, session.and(values));
    session.checkHistory(found.get(1));
    return !found.get(0).isEmpty();
  }
}
