package io.tenure.postgres;

import static java.util.Collections.nCopies;

import io.tenure.postgres.Enqueuing.Added;
import io.tenure.spi.Entry;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.QueueName;
import io.tenure.spi.RequestGroups;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The enqueues and removals of one session. Enqueues that wait together share a transaction, and so
 * do removals: the server needs as long for a transaction as for ten more changes inside it.
 */
final class Changes {
  private static final int MAX_GROUP_SIZE = 32;

  /** Enough for callers that are ready to wake up and come back. */
  private static final Duration LINGER = Duration.ofNanos(250_000);

  private static final Result NOTHING = new Result(Map.of(), Set.of());

  private final Enqueuing enqueuing;
  private final RequestGroups<Change, Result> groups;

  /** Either an enqueue or a removal. */
  private record Change(QueueName queue, Optional<EntrySpec> added, Optional<Entry> removed) {}

  /** What a transaction has done, by the paths of the queues. Each queue has one change. */
  private record Result(Map<String, Added> added, Set<String> removed) {}

  Changes(PostgresSession session, Enqueuing enqueuing) {
    this.enqueuing = enqueuing;
    this.groups =
        RequestGroups.inLockstep(
            MAX_GROUP_SIZE,
            change -> change.added.isPresent(),
            LINGER,
            group ->
                session.askIdempotent(
                    (db, key, answer) -> nCopies(group.size(), attempt(db, key, answer, group))));
  }

  /** Returns empty if this request has not added the entry. The caller then tries it alone. */
  CompletableFuture<Optional<Added>> add(QueueName queue, EntrySpec spec) {
    return groups
        .send(queue, new Change(queue, Optional.of(spec), Optional.empty()))
        .thenApply(result -> Optional.ofNullable(result.added.get(queue.path())));
  }

  /** Returns false if this request has not removed the entry. The caller then tries it alone. */
  CompletableFuture<Boolean> remove(Entry entry) {
    return groups
        .send(entry.queue(), new Change(entry.queue(), Optional.empty(), Optional.of(entry)))
        .thenApply(result -> result.removed.contains(entry.queue().path()));
  }

  /**
   * A group gives up soon on a locked queue, because the changes of other queues wait behind it.
   */
  private Result attempt(Db db, Sessions.Key key, RecentWrites.Answer answer, List<Change> group)
      throws SQLException {
    try {
      return group.get(0).removed.isPresent()
          ? remove(db.impatient(), key, answer, group)
          : add(db.impatient(), key, answer, group);
    } catch (SQLException e) {
      if (!Failures.isLockTimeout(e)) {
        throw e;
      }
      db.rollBack();
      return NOTHING;
    }
  }

  private Result add(Db db, Sessions.Key key, RecentWrites.Answer answer, List<Change> group)
      throws SQLException {
    Map<QueueName, EntrySpec> specs = new LinkedHashMap<>();
    group.forEach(change -> specs.put(change.queue, change.added.orElseThrow()));
    Map<String, Added> added = enqueuing.each(db, key, specs);
    added.values().forEach(one -> one.recordIn(answer));
    return new Result(added, Set.of());
  }

  private static Result remove(
      Db db, Sessions.Key key, RecentWrites.Answer answer, List<Change> group) throws SQLException {
    List<Entry> entries = group.stream().map(change -> change.removed.orElseThrow()).toList();
    Set<String> removed = Entries.removeAll(db, key, entries);
    entries.stream()
        .filter(entry -> removed.contains(entry.queue().path()))
        .forEach(answer::isGone);
    return new Result(Map.of(), removed);
  }
}
