package io.tenure.postgres;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.tenure.Subscription;
import io.tenure.spi.Enqueued;
import io.tenure.spi.Entry;
import io.tenure.spi.EntryListener;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.Mutation;
import io.tenure.spi.QueueName;
import io.tenure.spi.QueueView;
import io.tenure.spi.StoreConnection;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import io.tenure.spi.StoreSession;
import io.tenure.spi.WriteOutcome;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A session: a row that the heartbeats change. */
final class PostgresSession implements StoreSession {
  private final Store store;
  private final long key;
  private final Duration ttl;

  private final Watches watches;
  private final Enqueuing enqueuing;
  private final Changes changes;

  PostgresSession(Store store, long key, Duration ttl, Watches watches) {
    this.store = store;
    this.key = key;
    this.ttl = ttl;

    this.watches = watches;
    this.enqueuing = new Enqueuing(key);
    this.changes = new Changes(store, enqueuing);
  }

  long key() {
    return key;
  }

  @Override
  public String id() {
    return Long.toString(key);
  }

  @Override
  public Duration ttl() {
    return ttl;
  }

  /** Others count from when they see the counter, which is later. */
  @Override
  public Duration validityFromOpen() {
    return ttl;
  }

  @Override
  public CompletionStage<Duration> heartbeat() {
    return store.askKeeper(this::renew);
  }

  private Duration renew(Connection connection) throws SQLException {
    Sessions.renew(connection, key);
    return ttl;
  }

  @Override
  public CompletionStage<Enqueued> enqueue(QueueName queue, EntrySpec spec) {
    return add(Map.of(queue, spec), () -> changes.add(queue, spec)).thenApply(all -> all.get(0));
  }

  @Override
  public CompletionStage<List<Enqueued>> enqueueAll(Map<QueueName, EntrySpec> specs) {
    Map<QueueName, EntrySpec> copy = new LinkedHashMap<>(specs);
    return add(copy, () -> store.ask(connection -> enqueuing.all(connection, copy)));
  }

  private CompletableFuture<List<Enqueued>> add(
      Map<QueueName, EntrySpec> specs, Supplier<CompletableFuture<List<Row>>> request) {
    return store
        .ofAcquire(request.get())
        .thenCompose(rows -> withoutDead(specs.keySet(), rows, request))
        .thenCompose(
            rows ->
                enqueuing
                    .answers(rows, specs)
                    .map(CompletableFuture::completedFuture)
                    .orElseGet(() -> explain(specs)));
  }

  /** Gives the entries of sessions that seem to be dead the time to end. */
  private CompletableFuture<List<Row>> withoutDead(
      Set<QueueName> queues, List<Row> rows, Supplier<CompletableFuture<List<Row>>> request) {
    Long[] late = Enqueuing.late(rows);
    // The entries exist, so a failure from here on must not be reported as not done.
    return late.length == 0
        ? completedFuture(rows)
        : store
            .awaitEnd(queues, late)
            .thenCompose(settled -> settled ? request.get() : completedFuture(rows))
            .exceptionally(
                error -> {
                  throw new StoreException(
                      Outcome.UNKNOWN, String.valueOf(error.getMessage()), error);
                });
  }

  private <T> CompletableFuture<T> explain(Map<QueueName, EntrySpec> missing) {
    return store.ask(
        connection -> {
          Sessions.check(connection, key);
          throw new StoreException(
              Outcome.REFUSED,
              "an entry of " + missing + " was withdrawn, or belongs to another session");
        });
  }

  @Override
  public CompletionStage<QueueView> readAgain(
      Entry own, Entry predecessor, StoreConnection unused) {
    return store.ask(
        connection ->
            Entries.readAgain(connection, key, own.queue(), enqueuing.floor(own.queue())));
  }

  @Override
  public CompletionStage<Boolean> remove(Entry own) {
    return store.remove(() -> changes.remove(own), System.nanoTime());
  }

  @Override
  public CompletionStage<Boolean> withdraw(QueueName queue, String entryId) {
    return store.ask(connection -> enqueuing.withdraw(connection, queue, entryId));
  }

  @Override
  public CompletionStage<@Nullable Void> update(Entry own, byte[] payload) {
    return store
        .ask(connection -> Entries.update(connection, own, payload))
        .thenApply(
            found -> {
              if (!found) {
                throw new StoreException(Outcome.NOT_DONE, "entry " + own + " is gone");
              }
              return null;
            });
  }

  /** The version is not needed: the row is there, or it is gone for good. */
  @Override
  public Subscription watch(Entry entry, long fromVersion, EntryListener listener) {
    return watches.entry(key, entry, false, listener);
  }

  @Override
  public Subscription watchOwn(Entry own, long fromVersion, EntryListener listener) {
    return watches.entry(key, own, true, listener);
  }

  @Override
  public CompletionStage<WriteOutcome> write(Optional<Entry> guard, List<Mutation> writes) {
    return store.ask(connection -> Cells.write(connection, key, guard, writes));
  }

  @Override
  public CompletionStage<@Nullable Void> close() {
    return store.end(this).thenApply(done -> null);
  }
}
