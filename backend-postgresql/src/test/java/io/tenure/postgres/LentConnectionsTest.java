package io.tenure.postgres;

import static io.tenure.testkit.Eventually.answer;
import static io.tenure.testkit.Eventually.eventually;
import static io.tenure.testkit.Eventually.failure;
import static io.tenure.testkit.Eventually.throughout;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool;
import io.tenure.BackendRefusedException;
import io.tenure.CoordinationClient;
import io.tenure.Lease;
import io.tenure.internal.testkit.StoreAnswers;
import io.tenure.spi.ClientSpec;
import io.tenure.spi.Entry;
import io.tenure.spi.StoreConnection;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import io.tenure.spi.StoreSession;
import io.tenure.testkit.server.NeedsStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The application's pool as the source of connections. */
@NeedsStore("postgresql")
class LentConnectionsTest extends WithDatabase {
  private HikariDataSource pool(int size) {
    HikariConfig config = new HikariConfig();
    config.setJdbcUrl(url);
    config.setMaximumPoolSize(size);
    config.setAutoCommit(false);
    config.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
    return new HikariDataSource(config);
  }

  /** A pool that gives connections as they were returned. */
  private static DataSource plainPool(BlockingQueue<Connection> connections) {
    return proxy(
        DataSource.class,
        (pool, method, none) -> {
          Connection taken = connections.take();
          return proxy(
              Connection.class,
              (lent, call, values) -> {
                if (call.getName().equals("close")) {
                  connections.add(taken);
                  return null;
                }
                try {
                  return call.invoke(taken, values);
                } catch (InvocationTargetException e) {
                  throw e.getCause();
                }
              });
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler calls) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
  }

  private static BlockingQueue<Connection> connections(String address) throws SQLException {
    BlockingQueue<Connection> connections = new LinkedBlockingQueue<>();
    for (int i = 0; i < 3; i++) {
      Connection connection = Database.connect(address);
      connection.setClientInfo("ApplicationName", "billing");
      connection.setAutoCommit(false);
      connections.add(connection);
    }
    return connections;
  }

  private static void assertAsBefore(BlockingQueue<Connection> connections) throws SQLException {
    assertThat(connections).hasSize(3);
    for (Connection connection : connections) {
      assertThat(connection.getAutoCommit()).isFalse();
      assertThat(connection.getNetworkTimeout()).isZero();
      assertThat(Sql.single("SELECT pg_listening_channels()").last(connection, Map.of())).isEmpty();
      assertThat(connection.getClientInfo("ApplicationName")).isEqualTo("billing");
      connection.close();
    }
  }

  @Test
  void aConnectionIsReturnedAsItWas() throws Exception {
    BlockingQueue<Connection> connections = connections(url);
    patient
        .unaware(PostgresBackend.builder(url).pollEvery(Duration.ofSeconds(1)).build())
        .lock("x")
        .acquire();
    try (CoordinationClient client =
        patient.client(PostgresBackend.using(plainPool(connections)))) {
      client.lock("x").acquireAsync();
      database.await(
          "SELECT count(*) = 1 FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'tenure (listens)'");
    }
    assertAsBefore(connections);
  }

  @Test
  void alsoIfTheTablesCouldNotBeCreated() throws Exception {
    BlockingQueue<Connection> connections = connections(url + "&currentSchema=missing");
    try (CoordinationClient client =
        patient.client(PostgresBackend.using(plainPool(connections)))) {
      assertThat(failure(client.lock("x").acquireAsync()))
          .hasMessageContaining("cannot be created");
    }
    assertAsBefore(connections);
  }

  @Test
  void theConnectionForRenewalsIsTakenBeforeTheFirstGrant() throws Exception {
    BlockingQueue<Connection> connections = connections(url);
    try (CoordinationClient client =
        patient.client(
            Patient.builder(PostgresBackend.using(plainPool(connections)))
                .renewEvery(Duration.ofSeconds(1)))) {
      client.lock("x").acquire();
      List<Connection> taken = new ArrayList<>();
      throughout(Duration.ofMillis(100), () -> connections.drainTo(taken));
      connections.addAll(taken);
      assertThat(taken).hasSizeLessThan(3);
    }
    assertAsBefore(connections);
  }

  @Test
  void anEnqueueAndARemovalAreOneRequestEachAlsoBehindAHolder() throws Exception {
    BlockingQueue<Connection> connections = connections(url);
    DataSource pool = plainPool(connections);
    AtomicInteger borrowed = new AtomicInteger();
    DataSource counted =
        proxy(
            DataSource.class,
            (source, method, none) -> {
              borrowed.incrementAndGet();
              return pool.getConnection();
            });
    Duration patience = Duration.ofMinutes(10);
    try (StoreConnection store =
        PostgresBackend.using(counted)
            .open(new ClientSpec("a", patience, patience, patience, patience))) {
      StoreSession session = answer(store.openSession());
      int before = borrowed.get();
      Entry holder = answer(session.enqueue(X, Patient.entry())).self();
      answer(session.enqueue(X, Patient.entry()));
      answer(session.remove(holder));
      assertThat(borrowed).hasValue(before + 3);
    }
    assertAsBefore(connections);
  }

  @Test
  void anExhaustedPoolCostsNoLeaseAndEndsAnAcquireWithASentence() throws Exception {
    AtomicBoolean exhausted = new AtomicBoolean();
    try (HikariDataSource pool = pool(2);
        CoordinationClient client =
            patient.client(PostgresBackend.using(impatient(pool, exhausted)))) {
      Lease held = client.lock("x").acquire();
      try (Connection transaction = pool.getConnection()) {
        assertThat(transaction.getAutoCommit()).isFalse();
        exhausted.set(true);
        assertThat(failure(client.lock("y").acquireAsync()))
            .isInstanceOf(BackendRefusedException.class)
            .hasMessageContaining("acquire the lock before the transaction begins");
        database.awaitHeartbeat();
        assertThat(held.isHeld()).isTrue();
      }
    }
  }

  /** Micronaut Data's DataSource throws outside a transaction. */
  @Test
  void whatADataSourceThrowsIsReportedInsteadOfAnExhaustedPool() {
    DataSource source =
        proxy(
            DataSource.class,
            (pool, method, none) -> {
              throw new IllegalStateException("No current connection present");
            });
    Duration patience = Duration.ofMinutes(10);
    try (StoreConnection store =
        PostgresBackend.using(source)
            .open(new ClientSpec("a", patience, patience, patience, patience))) {
      assertThat(List.of(store.openSession(), store.get("k")))
          .allSatisfy(
              request ->
                  assertThat(StoreAnswers.failure(request))
                      .hasMessageContaining("IllegalStateException: No current connection present")
                      .returns(Outcome.NOT_DONE, StoreException::outcome));
    }
  }

  /** The pool's own timeout, which is short only while the test has its last connection. */
  private static DataSource impatient(HikariDataSource pool, AtomicBoolean exhausted) {
    HikariPool connections = (HikariPool) pool.getHikariPoolMXBean();
    return proxy(
        DataSource.class,
        (source, method, none) -> connections.getConnection(exhausted.get() ? 100 : 60_000));
  }

  @Test
  @Tag("full")
  void soDoesAPoolThatWouldWaitForEver() throws Exception {
    BlockingQueue<Connection> none = new LinkedBlockingQueue<>();
    StoreConnection store =
        PostgresBackend.using(plainPool(none))
            .open(
                new ClientSpec(
                    "a",
                    Duration.ofMinutes(1),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(1),
                    Duration.ofMillis(300)));
    eventually(
        () ->
            assertThat(failure(store.openSession()))
                .hasMessageContaining("acquire the lock before the transaction begins")
                .isInstanceOfSatisfying(
                    StoreException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.REFUSED)));
    none.addAll(connections(url));
    store.close();
  }
}
