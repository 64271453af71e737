package io.tenure.postgres;

import static java.util.Collections.nCopies;

import io.tenure.postgres.Enqueuing.Added;
import io.tenure.spi.Entry;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.QueueName;
import io.tenure.spi.RequestGroups;
import java.sql.Connection;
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
  private static final int MOST_AT_ONCE = 32;

  /** Enough for callers that are ready to wake up and come back. */
  private static final Duration LINGER = Duration.ofNanos(250_000);

  private final Enqueuing enqueuing;
  private final RequestGroups<Change, Result> groups;

  /** Has one of the two. */
  private record Change(QueueName queue, Optional<EntrySpec> added, Optional<Entry> removed) {}

  /** What a transaction has done, by the paths of the queues: it has one change for each. */
  private record Result(Map<String, Added> added, Set<String> removed) {}

  Changes(Store store, Enqueuing enqueuing) {
    this.enqueuing = enqueuing;
    this.groups =
        RequestGroups.inLockstep(
            MOST_AT_ONCE,
            change -> change.added.isPresent(),
            LINGER,
            group ->
                store.askIdempotent(connection -> nCopies(group.size(), run(connection, group))));
  }

  /** Empty if this request has not added the entry; see {@link Enqueuing#each}. */
  CompletableFuture<Optional<Added>> add(QueueName queue, EntrySpec spec) {
    return groups
        .send(queue, new Change(queue, Optional.of(spec), Optional.empty()))
        .thenApply(result -> Optional.ofNullable(result.added.get(queue.path())));
  }

  /** False if the entry was gone, or if a transaction keeps it. */
  CompletableFuture<Boolean> remove(Entry entry) {
    return groups
        .send(entry.queue(), new Change(entry.queue(), Optional.empty(), Optional.of(entry)))
        .thenApply(result -> result.removed.contains(entry.queue().path()));
  }

  private Result run(Connection connection, List<Change> group) throws SQLException {
    if (group.get(0).removed.isPresent()) {
      List<Entry> entries = group.stream().map(change -> change.removed.orElseThrow()).toList();
      return new Result(Map.of(), Entries.remove(connection, entries));
    }
    Map<QueueName, EntrySpec> specs = new LinkedHashMap<>();
    group.forEach(change -> specs.put(change.queue, change.added.orElseThrow()));
    return new Result(enqueuing.each(connection, specs), Set.of());
  }
}
