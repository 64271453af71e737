package io.tenure.postgres;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.tenure.Subscription;
import io.tenure.Versioned;
import io.tenure.spi.ClientLog;
import io.tenure.spi.ClientSpec;
import io.tenure.spi.Detail;
import io.tenure.spi.Entry;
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
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The database, as one client sees it. */
final class Store implements StoreConnection {
  private static final ClientLog log = ClientLog.of(Store.class);
  private static final int MOST_REQUESTS_AT_ONCE = 4;

  private static final Executor SOON =
      CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);

  private final Tables tables = new Tables();
  private final Settings settings;
  private final ClientSpec spec;
  private final Requests requests;

  /** One connection of its own, so that no request and no exhausted pool delays a renewal. */
  private final Requests keeper;

  private final Watches watches;
  private final Expiry expiry;
  private final Set<PostgresSession> sessions = ConcurrentHashMap.newKeySet();

  Store(Settings settings, ClientSpec spec) {
    this.settings = settings;
    this.spec = spec;
    this.requests =
        new Requests(
            settings.connector(),
            false,
            MOST_REQUESTS_AT_ONCE,
            settings.threads().apply("request"),
            spec.requestTimeout());
    this.keeper =
        new Requests(
            settings.connector(),
            true,
            1,
            settings.threads().apply("keeper"),
            spec.requestTimeout());
    this.watches = new Watches(keeper, tables, settings.listens(), settings.pollEvery());
    this.expiry = new Expiry(keeper, requests, tables, watches);
  }

  <T> CompletableFuture<T> ask(Requests.Work<T> work) {
    expiry.begin();
    return requests.ask(work);
  }

  /** Like {@link #ask}, for a request that the core repeats if its outcome is unknown. */
  <T> CompletableFuture<T> askIdempotent(Requests.IdempotentWork<T> work) {
    return ask(work);
  }

  /**
   * Marks a request as one of an acquire. If the application's pool gives no connection, though the
   * server answers, that ends the acquire: it may be called in a transaction that has the last one,
   * and would wait for itself.
   */
  <T> CompletableFuture<T> ofAcquire(CompletableFuture<T> request) {
    return request.handle(
        (value, error) -> {
          if (error == null) {
            return value;
          }
          Throwable failure = error instanceof CompletionException ? error.getCause() : error;
          if (failure instanceof NoConnectionException cause && !keeper.isFailing()) {
            throw new StoreException(Outcome.REFUSED, String.valueOf(cause.getMessage()), cause);
          }
          throw new CompletionException(failure);
        });
  }

  <T> CompletableFuture<T> askKeeper(Requests.Work<T> work) {
    return keeper.ask(work);
  }

  /** See {@link Expiry#awaitEnd}. */
  CompletableFuture<Boolean> awaitEnd(Set<QueueName> queues, Long[] late) {
    expiry.blocks(late, queues);
    return expiry.awaitEnd(late, System.nanoTime() + patience().toNanos());
  }

  @Override
  public Duration pendingExpiry(QueueName queue) {
    return expiry.pending(queue, spec.requestTimeout().plusSeconds(2));
  }

  /** How long a request waits for others, so that it is still answered in time. */
  private Duration patience() {
    return spec.requestTimeout().dividedBy(2);
  }

  /**
   * Repeats a removal while a transaction keeps the row.
   *
   * @param request tries it once, and answers whether it has removed the row
   */
  CompletableFuture<Boolean> remove(
      Entry entry, Supplier<CompletableFuture<Boolean>> request, long sinceNanos) {
    return request
        .get()
        .thenCompose(
            removed -> removed ? completedFuture(true) : removeIfKept(entry, request, sinceNanos));
  }

  CompletableFuture<Boolean> removeOnce(Entry entry) {
    return ask(connection -> !Entries.remove(connection, List.of(entry)).isEmpty());
  }

  private CompletableFuture<Boolean> removeIfKept(
      Entry entry, Supplier<CompletableFuture<Boolean>> request, long sinceNanos) {
    return ask(connection -> Entries.exists(connection, entry))
        .thenCompose(
            kept -> {
              if (!kept) {
                return completedFuture(false);
              }
              if (System.nanoTime() - sinceNanos > patience().toNanos()) {
                throw new StoreException.InUse(
                    "a transaction still requires the lease: release it after the commit");
              }
              return CompletableFuture.runAsync(() -> {}, SOON)
                  .thenCompose(none -> remove(entry, request, sinceNanos));
            });
  }

  /** The keeper takes its connection before anything is granted: the pool may be empty later. */
  @Override
  public CompletionStage<StoreSession> openSession() {
    expiry.begin();
    return ofAcquire((settings.connector().isLent() ? keeper : requests).ask(this::open));
  }

  private StoreSession open(Connection connection) throws SQLException {
    tables.prepare(connection);
    PostgresSession session =
        new PostgresSession(this, Sessions.open(connection, spec), spec.ttl(), watches);
    sessions.add(session);
    return session;
  }

  /** Ends a session with its entries and ephemeral cells. */
  CompletableFuture<Boolean> end(PostgresSession session) {
    return requests.ask(
        connection -> {
          ExpiryQueries.close(connection, session.key());
          sessions.remove(session);
          return true;
        });
  }

  @Override
  public CompletionStage<QueueView> read(QueueName queue, Detail detail) {
    return ask(
        connection ->
            tables.exist(connection) ? Entries.read(connection, queue, detail) : Entries.NONE);
  }

  @Override
  public Subscription watch(
      QueueName queue, Detail detail, Consumer<QueueView> onView, Consumer<Throwable> onEnd) {
    expiry.begin();
    return watches.queue(queue, detail, onView);
  }

  @Override
  public CompletionStage<Optional<Versioned>> get(String key) {
    return ask(
        connection -> tables.exist(connection) ? Cells.read(connection, key) : Optional.empty());
  }

  @Override
  public CompletionStage<WriteOutcome> write(List<Mutation> writes) {
    return ask(
        connection -> {
          tables.prepare(connection);
          return Cells.write(connection, 0, Optional.empty(), writes);
        });
  }

  @Override
  public CompletionStage<List<String>> queues(String directory) {
    return ask(
        connection -> tables.exist(connection) ? Entries.queues(connection, directory) : List.of());
  }

  @Override
  public CompletionStage<Boolean> change(Entry entry, Optional<byte[]> payload) {
    return payload.isPresent()
        ? ask(connection -> Entries.update(connection, entry, payload.get()))
        : remove(entry, () -> removeOnce(entry), System.nanoTime());
  }

  @Override
  public void close() {
    watches.close();
    long boundNanos = spec.requestTimeout().toNanos();
    CompletableFuture<?> ended =
        CompletableFuture.allOf(
            Stream.concat(sessions.stream().map(this::end), Stream.of(expiry.keep()))
                .toArray(CompletableFuture[]::new));
    try {
      ended.get(boundNanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      log.debug("a session was not closed, and will expire", e);
    }
    requests.close();
    keeper.close();
    try {
      keeper.awaitEnd(requests.awaitEnd(boundNanos));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
