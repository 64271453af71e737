package io.tenure.internal.spring.store;

import static io.tenure.internal.testkit.Logs.logOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.tenure.CoordinationClient;
import io.tenure.Lease;
import io.tenure.fencing.GuardedDatabase;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.postgres.PostgresBackend;
import io.tenure.spi.Backend;
import io.tenure.spring.SpringFencingGuard;
import io.tenure.spring.SpringLeaseGuard;
import io.tenure.spring.TenureAutoConfiguration;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.ServerSetup;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.TransactionTemplate;

/** The property {@code tenure.guard-idle-limit}, and what applies without it. */
class IdleTransactionsTest {
  private static final String PROPERTY = "tenure.guard-idle-limit";
  private static final ApplicationContextRunner APPLICATION =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(TenureAutoConfiguration.class))
          .withPropertyValues("tenure.lease-ttl=300s");

  @ParameterizedTest
  @ValueSource(strings = {"15", "999ms", "25d", "-1s", "soon"})
  void aBadLimitFailsTheStart(String limit) {
    APPLICATION
        .withPropertyValues("tenure.store=memory:", PROPERTY + "=" + limit)
        .run(context -> assertThat(context).getFailure().hasMessageContainingAll(PROPERTY, limit));
  }

  @Nested
  @NeedsStore("postgresql")
  class OnPostgreSql extends OnAServer {
    OnPostgreSql() {
      super(
          Servers.postgresql(),
          "SELECT setting::int / 1000 FROM pg_settings WHERE name = 'idle_in_transaction_session_timeout'");
    }

    @Test
    void admitKeepsTheLimitOfRequireUnlessASavepointHasUndoneIt() {
      start(
          "",
          _ -> {
            try (var client =
                CoordinationClient.builder(
                        PostgresBackend.using(new DriverManagerDataSource(server.url())))
                    .leaseTtl(Duration.ofSeconds(400))
                    .build()) {
              Lease lease = client.lock(UUID.randomUUID().toString()).acquire();
              for (boolean isUndone : List.of(false, true)) {
                Consumer<TransactionStatus> work =
                    status -> {
                      Object start = status.createSavepoint();
                      context.getBean(SpringLeaseGuard.class).require(lease);
                      if (isUndone) {
                        status.rollbackToSavepoint(start);
                      }
                      guard.admit(lease);
                    };

                assertThat(limitAfter(work)).isEqualTo(isUndone ? 300 : 400);
              }
              lease.close();
            }
          });
    }

    @ParameterizedTest
    @CsvSource({"'', 300", "0, 300", "200s, 200", "400s, 300"})
    void afterRequireTheLimitIsAtMostTheTtl(String limit, int seconds) {
      start(
          APPLICATION.withPropertyValues("tenure.store=" + server.url(), PROPERTY + "=" + limit),
          lease -> {
            SpringLeaseGuard leases = context.getBean(SpringLeaseGuard.class);

            assertThat(limitAfter(status -> leases.require(lease))).isEqualTo(seconds);
          });
    }

    /** The lease's client is not the starter's, whose TTL therefore says nothing. */
    @ParameterizedTest
    @CsvSource({
      "'', 3, tenure.lease-ttl",
      "0, 3, tenure.lease-ttl",
      "3s, 3, tenure.lease-ttl",
      "60s, 3, tenure.lease-ttl",
      "1s, 1, " + PROPERTY
    })
    void afterRequireTheAdviceNamesTheLimitInForce(String limit, int seconds, String setting) {
      start(
          limit,
          _ -> {
            var other = new DriverManagerDataSource(server.url());
            try (var client =
                CoordinationClient.builder(PostgresBackend.using(other))
                    .leaseTtl(Duration.ofSeconds(3))
                    .ticker(() -> 0) // A stall of the machine must not end the lease.
                    .build()) {
              Lease lease = client.lock(UUID.randomUUID().toString()).acquire();
              Consumer<TransactionStatus> idling =
                  status -> {
                    context.getBean(SpringLeaseGuard.class).require(lease);
                    jdbc.execute("SELECT pg_advisory_xact_lock(-1)");
                    // This statement waits until the server has ended the transaction.
                    new JdbcTemplate(other).execute("SELECT pg_advisory_xact_lock(-1)");
                  };

              String log = logOf(() -> assertThatThrownBy(() -> limitAfter(idling)));

              assertThat(log)
                  .containsOnlyOnce("raise the limit")
                  .contains("for " + seconds + " s", "raise the limit with " + setting);
              assertThat(log.contains("guard.run")).isEqualTo(!setting.equals(PROPERTY));
            }
          });
    }
  }

  @Nested
  @NeedsStore("mariadb")
  class OnMariaDb extends OnAServer {
    OnMariaDb() {
      super(Servers.mariadb(), "SELECT @@session.wait_timeout");
    }
  }

  @Nested
  @Tag("release")
  @NeedsStore("mysql")
  class OnMySql extends OnAServer {
    OnMySql() {
      super(Servers.mysql(), "SELECT @@session.wait_timeout");
    }
  }

  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  abstract static class OnAServer {
    private final ServerSetup setup;
    private final String limitInSeconds;
    StoreServer server;
    ApplicationContext context;
    JdbcTemplate jdbc;
    SpringFencingGuard guard;

    OnAServer(ServerSetup setup, String limitInSeconds) {
      this.setup = setup;
      this.limitInSeconds = limitInSeconds;
    }

    @BeforeAll
    void startServer() {
      server = setup.unsafeNoFsync().start();
    }

    @AfterAll
    void stopServer() {
      server.close();
    }

    @Test
    void withoutThePropertyACallAndAdmitHaveTheTtl() {
      start(
          "",
          lease -> {
            guard.run(lease, () -> assertThat(limit()).isEqualTo(300));
            assertThat(limitAfter(status -> guard.admit(lease))).isEqualTo(300);
          });
    }

    @Test
    void thePropertyReplacesTheTtlAndEndsWithTheTransaction() {
      start(
          "400s",
          lease -> {
            int before = limit();

            guard.run(lease, () -> assertThat(limit()).isEqualTo(400));
            assertThat(limitAfter(status -> guard.admit(lease))).isEqualTo(400);
            assertThat(limitAfter(status -> admitAroundARollback(status, lease))).isEqualTo(400);

            assertThat(limit()).isEqualTo(before);
          });
    }

    private void admitAroundARollback(TransactionStatus status, Lease lease) {
      Object savepoint = status.createSavepoint();
      guard.admit(lease);
      status.rollbackToSavepoint(savepoint);
      guard.admit(lease);
    }

    @Test
    void zeroMeansNoLimit() {
      start(
          "0",
          lease -> {
            int before = limit();

            guard.run(lease, () -> assertThat(limit()).isEqualTo(before));
            assertThat(limitAfter(status -> guard.admit(lease))).isEqualTo(before);
          });
    }

    @Test
    void aTransactionThatTheLimitEndsNamesTheProperty() {
      var other = GuardedDatabase.using(new DriverManagerDataSource(server.url()));
      start(
          "1s",
          lease -> {
            // The other transaction waits until the server has ended this one.
            SpringFencingGuard.Work<SQLException> idling = () -> other.run(lease, tx -> {});

            assertThat(
                    logOf(() ->
                        assertThatThrownBy(() -> guard.run(lease, idling))
                            .isInstanceOfAny(
                                DataAccessException.class, TransactionSystemException.class)))
                .contains("for 1 s", "raise the limit with " + PROPERTY);
          });
    }

    /** Starts an application whose leases are in another store. */
    void start(String limit, ThrowingConsumer<Lease> test) {
      start(
          APPLICATION
              .withPropertyValues(PROPERTY + "=" + limit)
              .withBean(Backend.class, () -> InMemoryBackend.create()),
          test);
    }

    void start(ApplicationContextRunner application, ThrowingConsumer<Lease> test) {
      var pool = new HikariDataSource();
      pool.setJdbcUrl(server.url());
      pool.setMaximumPoolSize(1);
      jdbc = new JdbcTemplate(pool);
      application
          .withBean(DataSource.class, () -> pool)
          .withBean(DataSourceTransactionManager.class, pool)
          .run(started -> {
            context = started;
            guard = context.getBean(SpringFencingGuard.class);
            try (Lease lease = client().lock(UUID.randomUUID().toString()).acquire()) {
              test.accept(lease);
            }
          });
    }

    private CoordinationClient client() {
      return context.getBean(CoordinationClient.class);
    }

    private int limit() {
      return jdbc.queryForObject(limitInSeconds, Integer.class);
    }

    int limitAfter(Consumer<TransactionStatus> work) {
      return new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
          .execute(status -> {
            work.accept(status);
            return limit();
          });
    }
  }
}
