package io.tenure.spring.recipes;

import io.tenure.CoordinationClient;
import io.tenure.CoordinationException;
import io.tenure.Lease;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.inmemory.InMemoryStore;
import io.tenure.spi.QueueName;
import io.tenure.testkit.Eventually;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.TransactionException;

/** Two replicas on one database, of which the first freezes in a recipe and loses its lease. */
final class Handover implements AutoCloseable {
  interface Recipe {
    void run(Recipes recipes, Lease lease) throws SQLException;
  }

  /** The moments in the successor's run at which the former holder can resume. */
  enum Resume {
    AT_START,
    AFTER_LIST,
    AT_END
  }

  record Freeze(int call, Resume resume, boolean knowsOfLoss) {}

  record Result(Freeze freeze, List<Long> invoices, List<String> sent) {}

  private final InMemoryBackend backend = InMemoryBackend.create();
  private final CoordinationClient client =
      CoordinationClient.builder(backend)
          .leaseTtl(Duration.ofMinutes(10))
          .renewEvery(Duration.ofMillis(50))
          .build();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Recipe recipe;
  private final boolean isOneTransaction;
  private final Replica former;
  private final Replica successor;

  Handover(String url, Recipe recipe, boolean isOneTransaction) throws SQLException {
    this.recipe = recipe;
    this.isOneTransaction = isOneTransaction;
    former = new Replica(url, Duration.ofSeconds(1));
    successor = new Replica(url, Duration.ofMinutes(10));
    successor
        .jdbc()
        .batchUpdate(
            "CREATE TABLE orders (id INT PRIMARY KEY, billed BOOLEAN)",
            "CREATE TABLE invoices (id INT, amount INT)",
            "INSERT INTO orders VALUES (1, false), (2, false)");
  }

  /** Runs the recipe undisturbed, and returns the number of its calls. */
  int countCalls() throws Exception {
    successor.freezer = new Freezer(Freezer.NEVER);
    try (Lease lease = client.lock("reports").acquire()) {
      recipe.run(successor.recipes(), lease);
    }
    return successor.freezer.calls.get();
  }

  /** Runs both replicas to their ends, and throws if the successor fails or does not finish. */
  Result run(Freeze freeze, Duration patience) throws Exception {
    successor.jdbc().batchUpdate("DELETE FROM invoices", "UPDATE orders SET billed = false");
    List<String> sent = new CopyOnWriteArrayList<>();
    Freezer freezer = new Freezer(freeze.call());
    former.freezer = freezer;
    former.onSend = sent::add;
    Lease first = client.lock("reports").acquire();
    CompletableFuture<Void> formerRun =
        CompletableFuture.runAsync(
            () -> runFormer(freeze.knowsOfLoss() ? first : Freezer.unaware(first)), threads);
    Eventually.answer(CompletableFuture.anyOf(freezer.frozen, formerRun));
    revoke(first);

    successor.onSend =
        key -> {
          sent.add(key);
          if (freeze.resume() == Resume.AFTER_LIST) {
            freezer.resumed.complete(null);
            // Otherwise the former holder may be waiting for this very transaction.
            if (!isOneTransaction) {
              Eventually.answer(formerRun);
            }
          }
        };
    try (Lease second = client.lock("reports").acquire()) {
      if (freeze.resume() == Resume.AT_START) {
        freezer.resumed.complete(null);
      }
      threads
          .submit(
              () -> {
                recipe.run(successor.recipes(), second);
                return null;
              })
          .get(patience.toSeconds(), TimeUnit.SECONDS);
    } finally {
      freezer.resumed.complete(null);
      Eventually.answer(formerRun);
    }
    return new Result(
        freeze,
        successor.jdbc().queryForList("SELECT id FROM invoices ORDER BY id", Long.class),
        sent);
  }

  private void runFormer(Lease lease) {
    try {
      recipe.run(former.recipes(), lease);
    } catch (SQLException
        | CoordinationException
        | DataAccessException
        | TransactionException expected) {
      // The guard has refused it, or the server has ended its transaction.
    }
  }

  private void revoke(Lease lease) {
    InMemoryStore store = backend.store();
    QueueName queue = store.queues().get(0);
    store.deleteEntry(queue, store.entries(queue).get(0).id());
    Eventually.answer(lease.lost());
  }

  @Override
  public void close() {
    threads.shutdownNow();
    former.close();
    successor.close();
    client.close();
  }
}
