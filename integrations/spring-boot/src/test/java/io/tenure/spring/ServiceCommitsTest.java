package io.tenure.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.CoordinationClient;
import io.tenure.FencingToken;
import io.tenure.LeaderService;
import io.tenure.Lease;
import io.tenure.ShardedService;
import io.tenure.fencing.GuardedDatabase;
import io.tenure.inmemory.InMemoryBackend;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/// The guards of SQL databases with the lease of a service. The failures of the driver are
/// imitated.
class ServiceCommitsTest {
  private static final Duration LONG = Duration.ofMinutes(10);

  private enum Guard {
    DATABASE,
    RUN,
    ADMIT
  }

  private enum Failure {
    CLOSES_THE_CONNECTION,
    RECONNECTS,
    RECONNECTS_WITHOUT_A_STATE,
    IS_REFUSED
  }

  private final AtomicReference<Failure> atNextCommit = new AtomicReference<>();
  private final DataSource source =
      new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1") {
        @Override
        public Connection getConnection() throws SQLException {
          return withFailingCommits(super.getConnection());
        }
      };
  private final DataSourceTransactionManager manager = new DataSourceTransactionManager(source);
  private final SpringFencingGuard guard =
      new SpringFencingGuard(source, "tenure_fence").withTable();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();
  private final CoordinationClient client =
      CoordinationClient.builder(InMemoryBackend.create()).leaseTtl(LONG).build();

  private Connection withFailingCommits(Connection real) {
    return (Connection)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Connection.class},
            (_, method, arguments) -> {
              if (method.getName().equals("commit") && atNextCommit.get() != null) {
                throw fail(real, atNextCommit.getAndSet(null));
              }
              try {
                return method.invoke(real, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private static SQLException fail(Connection real, Failure failure) throws SQLException {
    return switch (failure) {
      case CLOSES_THE_CONNECTION -> {
        real.close();
        yield new SQLException("the server has gone away", "HY000");
      }
      case RECONNECTS -> new SQLException("the outcome is unknown", "08007");
      case RECONNECTS_WITHOUT_A_STATE -> new SQLTransientConnectionException("reconnected");
      case IS_REFUSED -> new SQLException("a deferred constraint is violated", "23505");
    };
  }

  @BeforeEach
  void start() {
    context.registerBean(DataSourceTransactionManager.class, () -> manager);
    context.registerBean(SpringFencingGuard.class, () -> guard);
    context.refresh();
  }

  @AfterEach
  void stop() {
    client.close();
    context.close();
  }

  private boolean write(Guard kind, Lease lease) throws SQLException {
    switch (kind) {
      case DATABASE -> GuardedDatabase.using(source).run(lease, _ -> {});
      case RUN -> guard.run(lease, () -> {});
      case ADMIT -> new TransactionTemplate(manager).executeWithoutResult(_ -> guard.admit(lease));
    }
    return true;
  }

  private LeaderService<String> startService() {
    return LeaderService.start(client.leaderLatch("seats"), "one", LONG, _ -> "");
  }

  private static FencingToken token(LeaderService<String> service) throws InterruptedException {
    return service.route(LONG, (lease, _) -> lease.token(), _ -> null);
  }

  @ParameterizedTest
  @CsvSource({
    "DATABASE, CLOSES_THE_CONNECTION, true",
    "DATABASE, IS_REFUSED, false",
    "RUN, CLOSES_THE_CONNECTION, true",
    "RUN, RECONNECTS, true",
    "RUN, RECONNECTS_WITHOUT_A_STATE, true",
    "RUN, IS_REFUSED, false",
    "ADMIT, CLOSES_THE_CONNECTION, true",
    "ADMIT, IS_REFUSED, false"
  })
  void onlyALostCommitEndsTheTermAndItsCallCanStillCheckIt(
      Guard kind, Failure failure, boolean endsTheTerm) throws Exception {
    LeaderService<String> service = startService();
    FencingToken before = token(service);
    service.route(
        LONG,
        (lease, _) -> {
          atNextCommit.set(failure);
          assertThatThrownBy(() -> write(kind, lease));
          return write(kind, lease);
        },
        _ -> false);

    assertThat(token(service).isNewerThan(before)).isEqualTo(endsTheTerm);
  }

  @Test
  void aConnectionThatBreaksBeforeTheCommitKeepsTheTerm() throws Exception {
    LeaderService<String> service = startService();
    FencingToken before = token(service);
    SpringFencingGuard.Work<SQLException> breaks =
        () -> {
          new JdbcTemplate(source).execute("SHUTDOWN");
          throw new SQLException("the connection is broken", "08006");
        };

    assertThatThrownBy(() ->
            service.route(
                LONG,
                (lease, _) -> {
                  guard.run(lease, breaks);
                  return true;
                },
                _ -> false))
        .hasMessageContaining("broken");
    assertThat(token(service)).isEqualTo(before);
  }

  @ParameterizedTest
  @EnumSource
  void theOpeningOfANewDivisionSealsTheFormerRows(Guard kind) throws Exception {
    Lease former;
    try (ShardedService<Boolean> old = startShards(2, kind)) {
      former = old.route("key", LONG, (lease, _) -> lease, _ -> null);
    }
    try (ShardedService<Boolean> next = startShards(1, kind)) {
      Lease present = next.route("key", LONG, (lease, _) -> lease, _ -> null);

      List<Long> tokens =
          new JdbcTemplate(source)
              .queryForList(
                  "SELECT token FROM tenure_fence WHERE resource LIKE 'seats/2/%'", Long.class);
      assertThat(tokens)
          .hasSize(2)
          .allMatch(token -> token > former.token().value())
          .doesNotContain(present.token().value());
    }
  }

  private ShardedService<Boolean> startShards(int shards, Guard kind) {
    return ShardedService.start(
        client.leaderLatch("seats"), shards, "one", LONG, (lease, _) -> write(kind, lease));
  }
}
