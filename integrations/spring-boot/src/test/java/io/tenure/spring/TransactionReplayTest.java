package io.tenure.spring;

import static io.tenure.internal.testkit.Logs.logOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.tenure.CoordinationClient;
import io.tenure.Lease;
import io.tenure.fencing.FenceColumn;
import io.tenure.fencing.GuardedDatabase;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.internal.fencing.TransactionReplay;
import io.tenure.spi.ClientLog;
import io.tenure.testkit.Eventually;
import io.tenure.testkit.server.ChildProgram;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The SQL guards on connections whose driver may repeat a transaction. */
@NeedsStore("mariadb")
class TransactionReplayTest {
  private static final String WARNING = "transactionReplay is on";

  private static StoreServer server;

  @BeforeAll
  static void startServer() {
    server = Servers.mariadb().unsafeNoFsync().start();
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  /** Returns a pool whose own URL does not show the setting. */
  private static HikariDataSource pool(String url, String replays) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url.replaceFirst("^jdbc:\\w+:", "jdbc:mariadb:sequential:"));
    pool.setMaximumPoolSize(2);
    pool.addDataSourceProperty("transactionReplay", replays);
    return pool;
  }

  private static void dropTables() {
    new JdbcTemplate(new DriverManagerDataSource(server.url()))
        .execute("DROP TABLE IF EXISTS tenure_fence, account");
  }

  /** Uses two guards of one kind. It is a program, because a process gets only one warning. */
  static final class Program {
    private Program() {}

    public static void main(String... args) throws Exception {
      try (HikariDataSource pool = pool(args[0], args[2]);
          var client =
              CoordinationClient.builder(InMemoryBackend.create())
                  .leaseTtl(Duration.ofMinutes(10))
                  .build();
          Lease lease = client.lock("accounts").acquire()) {
        new JdbcTemplate(pool).execute("CREATE TABLE account (id INT, fence BIGINT)");
        use(args[1], pool, lease);
        use(args[1], pool, lease);
      }
      ClientLog.flush(Eventually.BOUND.toNanos());
    }

    private static void use(String guard, DataSource pool, Lease lease) throws SQLException {
      if (guard.equals("GuardedDatabase")) {
        GuardedDatabase.using(pool).createTable().run(lease, tx -> {});
        return;
      }
      try (Connection connection = pool.getConnection()) {
        FenceColumn.of("account", "fence")
            .seal(connection, lease.token(), FenceColumn.part("id = ?", 42));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"GuardedDatabase, true, 1", "FenceColumn, 1, 1", "GuardedDatabase, false, 0"})
  void aProcessIsWarnedOnceWithoutItsUrl(String guard, String replays, int warnings)
      throws InterruptedException {
    dropTables();
    List<String> command =
        ChildProgram.command(List.of(), Program.class, List.of(server.url(), guard, replays));
    try (var program = ChildProgram.start(new ProcessBuilder(command).redirectErrorStream(true))) {
      assertThat(program.exitCode()).as(program::output).isZero();

      assertThat(program.output().lines().filter(line -> line.contains(WARNING)))
          .hasSize(warnings)
          .allSatisfy(line -> assertThat(line).contains("WARN").doesNotContain("jdbc:"));
    }
  }

  @Test
  void theUrlOfAPooledConnectionIsBuiltOnlyOnce() throws SQLException {
    List<String> calls = new ArrayList<>();
    try (HikariDataSource pool = pool(server.url(), "false")) {
      pool.setMaximumPoolSize(1);
      for (int i = 0; i < 3; i++) {
        try (Connection borrowed = pool.getConnection()) {
          assertThat(TransactionReplay.isOn(recording(Connection.class, borrowed, calls)))
              .isFalse();
        }
      }
    }

    assertThat(calls).containsOnlyOnce("getURL");
  }

  private static <T> T recording(Class<T> type, T real, List<String> calls) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          calls.add(method.getName());
          Object result = method.invoke(real, arguments);
          return result instanceof DatabaseMetaData about
              ? recording(DatabaseMetaData.class, about, calls)
              : result;
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  static class Accounts {
    @WithLock(name = "accounts", waitFor = "5m", fenced = true)
    public void write() {}
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void springsGuardAlsoListsTheSettingInTheHealth(boolean replays) {
    dropTables();
    HikariDataSource pool = pool(server.url(), String.valueOf(replays));
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(TenureAutoConfiguration.class))
        .withPropertyValues("tenure.store=memory:", "tenure.lease-ttl=5m")
        .withBean(HikariDataSource.class, () -> pool)
        .withBean(DataSourceTransactionManager.class, () -> new DataSourceTransactionManager(pool))
        .withBean(Accounts.class)
        .run(
            context -> {
              String log = logOf(context.getBean(Accounts.class)::write);

              assertThat(log.lines().filter(line -> line.contains(WARNING)))
                  .hasSizeLessThanOrEqualTo(1);
              assertThat(context.getBean(CoordinationClient.class).health().problems())
                  .filteredOn(problem -> problem.contains(WARNING))
                  .hasSize(replays ? 1 : 0);
            });
  }
}
