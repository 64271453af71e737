package io.tenure.jdbc;

import io.tenure.Subscription;
import io.tenure.Versioned;
import io.tenure.internal.support.Causes;
import io.tenure.internal.support.DataLossReports;
import io.tenure.internal.support.RecordsQuarantine;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A connection that {@linkplain io.tenure.spi.StoreAccess#mayCreateTables creates nothing}. While
 * the table is missing, reads find nothing, and all other requests are refused.
 */
record ExistingStore(StoreConnection engine)
    implements StoreConnection, DataLossReports, RecordsQuarantine {
  private static final class NoTable extends StoreException {
    private static final long serialVersionUID = 1L;

    NoTable() {
      super(Outcome.REFUSED, "the database has no table " + Dialect.TABLE);
    }
  }

  /** Throws if the table is missing. A missing database is an error of the query. */
  static void requireTable(Connection connection, Product product, SchemaChoice schema)
      throws SQLException {
    Sql query =
        product == Product.SQLITE
            ? Sql.of("SELECT name FROM main.sqlite_master WHERE name = ?", Dialect.TABLE)
            : Sql.of(
                "SHOW TABLES FROM `%s` LIKE '%s'"
                    .formatted(schema.inMySql(connection), Dialect.TABLE));
    if (query.queryText(connection).isEmpty()) {
      throw new NoTable();
    }
  }

  private static <T> CompletionStage<T> orElse(CompletionStage<T> read, T nothing) {
    return read.exceptionallyCompose(
        failure ->
            Causes.chain(failure).stream().anyMatch(NoTable.class::isInstance)
                ? CompletableFuture.completedFuture(nothing)
                : CompletableFuture.failedFuture(failure));
  }

  @Override
  public CompletionStage<QueueView> read(QueueName queue, Detail detail) {
    return orElse(engine.read(queue, detail), new QueueView(List.of(), 0));
  }

  @Override
  public CompletionStage<Optional<Versioned>> get(String key) {
    return orElse(engine.get(key), Optional.empty());
  }

  @Override
  public CompletionStage<List<String>> queues(String directory) {
    return orElse(engine.queues(directory), List.of());
  }

  @Override
  public void onDataLoss(Runnable listener) {
    ((DataLossReports) engine).onDataLoss(listener);
  }

  @Override
  public CompletionStage<Duration> lowerQuarantine(Duration limit) {
    return orElse(((RecordsQuarantine) engine).lowerQuarantine(limit), Duration.ZERO);
  }

  @Override
  public CompletionStage<StoreSession> openSession() {
    return engine.openSession();
  }

  @Override
  public Subscription watch(
      QueueName queue, Detail detail, Consumer<QueueView> onView, Consumer<Throwable> onEnd) {
    return engine.watch(queue, detail, onView, onEnd);
  }

  @Override
  public CompletionStage<WriteOutcome> write(List<Mutation> writes) {
    return engine.write(writes);
  }

  @Override
  public CompletionStage<Boolean> change(Entry entry, Optional<byte[]> payload) {
    return engine.change(entry, payload);
  }

  @Override
  public int maxBytesAtOnce() {
    return engine.maxBytesAtOnce();
  }

  @Override
  public Duration pendingExpiry(QueueName queue) {
    return engine.pendingExpiry(queue);
  }

  @Override
  public CompletionStage<Optional<Duration>> awaitQuarantine() {
    return engine.awaitQuarantine();
  }

  @Override
  public List<String> problems() {
    return engine.problems();
  }

  @Override
  public void close() {
    engine.close();
  }
}
