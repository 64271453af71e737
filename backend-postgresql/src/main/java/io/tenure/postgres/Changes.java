package io.tenure.postgres;

import io.tenure.spi.Entry;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.QueueName;
import io.tenure.spi.RequestGroups;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The enqueues and removals of one session. Those that wait together share a transaction. */
final class Changes {
  private static final int MOST_AT_ONCE = 32;

  private static final Sql ADD = Sql.transaction(Entries.LOCK, Enqueuing.EACH);
  private static final Sql REMOVE = Sql.transaction(Entries.LOCK, Entries.REMOVE);
  private static final Sql BOTH = Sql.transaction(Entries.LOCK, Entries.REMOVE, Enqueuing.EACH);

  private final Enqueuing enqueuing;
  private final RequestGroups<Change, List<Row>> groups;

  /** Has one of the two. */
  private record Change(QueueName queue, Optional<EntrySpec> added, Optional<Entry> removed) {}

  Changes(Store store, Enqueuing enqueuing) {
    this.enqueuing = enqueuing;
    this.groups =
        new RequestGroups<>(
            MOST_AT_ONCE, false, group -> store.ask(connection -> run(connection, group)));
  }

  /** Returns the queue's rows of {@link Enqueuing#EACH}. */
  CompletableFuture<List<Row>> add(QueueName queue, EntrySpec spec) {
    return groups.send(queue, new Change(queue, Optional.of(spec), Optional.empty()));
  }

  /** Returns the entry's row of {@link Entries#REMOVE}. */
  CompletableFuture<List<Row>> remove(Entry entry) {
    return groups.send(
        entry.queue(), new Change(entry.queue(), Optional.empty(), Optional.of(entry)));
  }

  private List<List<Row>> run(Connection connection, List<Change> group) throws SQLException {
    Map<QueueName, EntrySpec> added = new LinkedHashMap<>();
    List<Entry> removed = new ArrayList<>();
    for (Change change : group) {
      change.added.ifPresent(spec -> added.put(change.queue, spec));
      change.removed.ifPresent(removed::add);
    }
    Map<String, Object> values = new HashMap<>(enqueuing.values(added));
    values.putAll(Entries.removal(removed));
    values.put("locked", Entries.paths(group.stream().map(Change::queue)));
    Sql sql = removed.isEmpty() ? ADD : added.isEmpty() ? REMOVE : BOTH;
    // A group has one change for each queue, and after the locks each row begins with its queue.
    Map<String, List<Row>> rows =
        sql.run(connection, values).stream()
            .skip(1)
            .flatMap(List::stream)
            .collect(Collectors.groupingBy(row -> row.text(0)));
    return group.stream().map(change -> rows.getOrDefault(change.queue.path(), List.of())).toList();
  }
}
