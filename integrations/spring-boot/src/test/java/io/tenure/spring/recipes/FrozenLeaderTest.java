package io.tenure.spring.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.FencingToken;
import io.tenure.fencing.GuardedDatabase;
import io.tenure.fencing.JdbcFencingGuard;
import io.tenure.spring.recipes.Handover.Freeze;
import io.tenure.spring.recipes.Handover.Recipe;
import io.tenure.spring.recipes.Handover.Result;
import io.tenure.spring.recipes.Handover.Resume;
import io.tenure.testkit.Eventually;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.PgBouncer;
import io.tenure.testkit.server.ServerSetup;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcUtils;

/** The manual's recipes meet a leader that freezes before each of its calls to a server. */
class FrozenLeaderTest {
  @Test
  void theReadmeShowsTheLineThatIsTested() {
    assertThat(Path.of("../../README.md"))
        .content(UTF_8)
        .contains("database.run(lease, tx -> rebuildReports(tx));");
  }

  @Nested
  @NeedsStore("postgresql")
  class OnPostgreSql extends Sweeps {
    @Override
    ServerSetup setup() {
      return Servers.postgresql();
    }

    /** With another store than the database, the guide asks for this default. */
    @Override
    String forFencedJob(String url) {
      return url + "&options=-c%20idle_in_transaction_session_timeout=LIMIT";
    }

    @Test
    void theReadmesSampleBehindPgBouncer() throws Exception {
      try (PgBouncer pooler = PgBouncer.before(server)) {
        assertExact(
            sweep(
                Recipes::readme,
                true,
                url -> url.replace(server.address(), pooler.address()) + "&prepareThreshold=0"));
      }
    }
  }

  @Nested
  @NeedsStore("mariadb")
  class OnMariaDb extends Sweeps {
    @Override
    ServerSetup setup() {
      return Servers.mariadb();
    }
  }

  @Nested
  @Tag("release")
  @NeedsStore("mysql")
  class OnMySql extends Sweeps {
    @Override
    ServerSetup setup() {
      return Servers.mysql();
    }
  }

  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  abstract static class Sweeps {
    /** The trials mostly wait for the idle limit, so they run in several databases at once. */
    private static final int DATABASES = 8;

    StoreServer server;
    private int databases;

    abstract ServerSetup setup();

    String forFencedJob(String url) {
      return url;
    }

    @BeforeAll
    void start() {
      server = setup().unsafeNoFsync().start();
    }

    @AfterAll
    void stop() {
      server.close();
    }

    @Test
    void theReadmesSample() throws Exception {
      assertExact(sweep(Recipes::readme, true, url -> url));
    }

    @Test
    void theFencedJob() throws Exception {
      assertExact(
          sweep(
              (recipes, lease) -> recipes.nightly(lease, Instant.EPOCH), true, this::forFencedJob));
    }

    @Test
    void theLongJob() throws Exception {
      assertExact(sweep(Recipes::billOrders, false, url -> url));
    }

    @Test
    void theRecipeForMailRepeatsAtMostOneSendWithTheSameKey() throws Exception {
      List<Result> results = sweep(Recipes::sendMail, false, url -> url);

      assertExact(results);
      assertThat(results)
          .allSatisfy(
              it ->
                  assertThat(it.sent())
                      .containsOnly("invoice-1", "invoice-2")
                      .hasSizeBetween(2, 3));
    }

    @Test
    void aTransactionWithoutAnIdleLimitBlocksTheSuccessor() throws Exception {
      try (Handover handover = new Handover(newDatabase(), Recipes::withoutIdleLimit, true)) {
        int calls = handover.countCalls();

        assertThatThrownBy(
                () -> {
                  for (int call = 0; call < calls; call++) {
                    handover.run(new Freeze(call, Resume.AT_END, true), Duration.ofSeconds(3));
                  }
                })
            .isInstanceOf(TimeoutException.class);
      }
    }

    @Test
    void troubleshootingFindsAndEndsTheBlockingSession() throws Exception {
      DataSource source = new DriverManagerDataSource(newDatabase());
      GuardedDatabase.using(source).createTable();
      JdbcFencingGuard guard = JdbcFencingGuard.onTable("tenure_fence");
      String row =
          "| "
              + JdbcUtils.extractDatabaseMetaData(source, DatabaseMetaData::getDatabaseProductName)
              + " | `SELECT";
      String page = Files.readString(Path.of("../../docs/guides/troubleshooting.md"));
      String[] quoted = page.substring(page.indexOf(row)).split("`", 5);
      try (Connection frozen = source.getConnection();
          Connection next = source.getConnection()) {
        frozen.setAutoCommit(false);
        next.setAutoCommit(false);
        guard.admit(frozen, "r", FencingToken.of(0, 1));
        FutureTask<Void> waiting =
            new FutureTask<>(
                () -> {
                  guard.admit(next, "r", FencingToken.of(0, 2));
                  return null;
                });
        new Thread(waiting).start();

        JdbcTemplate operator = new JdbcTemplate(source);
        List<String> blocking = List.of();
        while (blocking.isEmpty() && !waiting.isDone()) {
          // InnoDB refreshes its list of waits only after 0.1 s without a read.
          Thread.sleep(200);
          blocking =
              operator.query(
                  quoted[1], (found, number) -> found.getString(2).replaceAll("\\D", ""));
        }
        operator.execute(quoted[3].replace("PID", blocking.get(0)));
        waiting.get();

        assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
      }
    }

    @Test
    void aLongJobWithAnUnguardedListBillsTwice() throws Exception {
      assertThat(sweep(Recipes::withUnguardedList, false, url -> url))
          .anyMatch(it -> it.invoices().size() > 2);
    }

    static void assertExact(List<Result> results) {
      assertThat(results)
          .hasSizeGreaterThan(50)
          .allMatch(it -> it.invoices().equals(List.of(1L, 2L)));
    }

    List<Result> sweep(Recipe recipe, boolean isOneTransaction, UnaryOperator<String> route)
        throws Exception {
      List<Result> results = new CopyOnWriteArrayList<>();
      AtomicInteger next = new AtomicInteger();
      List<FutureTask<Void>> workers = new ArrayList<>();
      for (int i = 0; i < DATABASES; i++) {
        Handover handover = new Handover(route.apply(newDatabase()), recipe, isOneTransaction);
        FutureTask<Void> worker =
            new FutureTask<>(
                () -> {
                  try (handover) {
                    List<Freeze> all = freezes(handover.countCalls());
                    for (int at = next.getAndIncrement();
                        at < all.size();
                        at = next.getAndIncrement()) {
                      results.add(handover.run(all.get(at), Eventually.BOUND));
                    }
                  }
                  return null;
                });
        workers.add(worker);
        new Thread(worker).start();
      }
      for (FutureTask<Void> worker : workers) {
        worker.get();
      }
      return results;
    }

    private static List<Freeze> freezes(int calls) {
      List<Freeze> all = new ArrayList<>();
      for (int call = 0; call < calls; call++) {
        for (Resume resume : Resume.values()) {
          all.add(new Freeze(call, resume, true));
          all.add(new Freeze(call, resume, false));
        }
      }
      return all;
    }

    private String newDatabase() {
      String name = "shop" + ++databases;
      new JdbcTemplate(new DriverManagerDataSource(server.url()))
          .execute("CREATE DATABASE " + name);
      return server.url().replaceFirst("/\\w+\\?", "/" + name + "?");
    }
  }
}
