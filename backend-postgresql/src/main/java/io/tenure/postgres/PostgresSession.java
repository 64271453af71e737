package io.tenure.postgres;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.tenure.Subscription;
import io.tenure.postgres.Enqueuing.Added;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
    Map<QueueName, EntrySpec> specs = Map.of(queue, spec);
    CompletableFuture<Added> request =
        changes
            .add(queue, spec)
            .thenCompose(
                added ->
                    added.map(CompletableFuture::completedFuture).orElseGet(() -> addAll(specs)));
    return withoutDead(specs, request).thenApply(added -> added.enqueued().get(0));
  }

  @Override
  public CompletionStage<List<Enqueued>> enqueueAll(Map<QueueName, EntrySpec> specs) {
    Map<QueueName, EntrySpec> copy = new LinkedHashMap<>(specs);
    return withoutDead(copy, addAll(copy)).thenApply(Added::enqueued);
  }

  private CompletableFuture<Added> addAll(Map<QueueName, EntrySpec> specs) {
    return store.askIdempotent(connection -> enqueuing.all(connection, specs));
  }

  /** Gives the entries of sessions that seem to be dead the time to end. */
  private CompletableFuture<Added> withoutDead(
      Map<QueueName, EntrySpec> specs, CompletableFuture<Added> request) {
    return store
        .ofAcquire(request)
        .thenCompose(
            added -> added.late().length == 0 ? completedFuture(added) : afterEnd(specs, added));
  }

  /** The entries exist, so a failure from here on must not be reported as not done. */
  private CompletableFuture<Added> afterEnd(Map<QueueName, EntrySpec> specs, Added added) {
    return store
        .awaitEnd(specs.keySet(), added.late())
        .thenCompose(settled -> settled ? addAll(specs) : completedFuture(added))
        .exceptionally(
            error -> {
              throw new StoreException(Outcome.UNKNOWN, String.valueOf(error.getMessage()), error);
            });
  }

  @Override
  public CompletionStage<QueueView> readAgain(
      Entry own, Entry predecessor, StoreConnection unused) {
    return store.askIdempotent(
        connection ->
            Entries.readAgain(connection, key, own.queue(), enqueuing.floor(own.queue())));
  }

  @Override
  public CompletionStage<Boolean> remove(Entry own) {
    return store.remove(own, () -> changes.remove(own), System.nanoTime());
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
