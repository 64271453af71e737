package io.tenure.postgres;

import static io.tenure.testkit.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.LeaderLatch;
import io.tenure.SingletonTask;
import io.tenure.fencing.GuardedDatabase;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.testkit.server.NeedsStore;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/// A task's guarded statement hangs on the server, where no interrupt reaches it.
@NeedsStore("postgresql")
@Tag("full")
class HungStatementTest extends WithDatabase {
  @Test
  void theTransactionOfStuckWorkIsAbortedSoThatTheNextTermCanWrite() throws SQLException {
    var source = new PGSimpleDataSource();
    source.setUrl(url);
    // With this limit, the next term cannot end the hung transaction itself.
    var guarded = GuardedDatabase.using(source).createTable().withIdleLimit(Duration.ofHours(1));
    var failure = new CompletableFuture<SQLException>();
    var nextTerm = new CompletableFuture<Boolean>();

    try (var client = CoordinationClient.create(InMemoryBackend.create())) {
      LeaderLatch latch = client.leaderLatch("outbox").drainWithin(Duration.ofSeconds(1));
      SingletonTask.start(
          latch,
          lease -> {
            if (failure.isDone()) {
              nextTerm.complete(guarded.call(lease, _ -> true));
              return;
            }
            try {
              guarded.run(lease, tx -> Database.db(tx).execute("SELECT pg_sleep(3600)"));
            } catch (SQLException e) {
              failure.complete(e);
            }
          });
      database.await(
          "SELECT count(*) > 0 FROM pg_stat_activity"
              + " WHERE datname = current_database() AND wait_event = 'PgSleep'");

      latch.resignAsync();

      assertThat(answer(failure).getSQLState()).startsWith("08");
      assertThat(answer(nextTerm)).isTrue();
    }
  }
}
