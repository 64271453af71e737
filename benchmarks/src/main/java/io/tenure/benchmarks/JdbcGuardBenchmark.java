package io.tenure.benchmarks;

import static io.tenure.fencing.FenceColumn.part;

import io.tenure.CoordinationClient;
import io.tenure.FencingToken;
import io.tenure.Lease;
import io.tenure.fencing.FenceColumn;
import io.tenure.fencing.GuardedDatabase;
import io.tenure.fencing.JdbcFencingGuard;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.testkit.server.StoreServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/// Compares a transaction that changes one row with the same transaction behind a guard. Both
/// variants use the same connection, and each variant writes its own row.
@State(Scope.Thread)
public class JdbcGuardBenchmark {
  private static final String RESOURCE = "accounts/42";
  private static final FencingToken TOKEN = FencingToken.of(0, 7);

  private final JdbcFencingGuard guard = JdbcFencingGuard.onTable("tenure_fence");
  private final FenceColumn fence = FenceColumn.of("account", "fence");

  /// The database, as [SqlDatabase] names it.
  @Param({"postgresql", "mariadb", "mysql"})
  @SuppressWarnings("NullAway.Init") // JMH sets it
  public String store;

  @SuppressWarnings("NullAway.Init") // set in start
  private StoreServer server;

  @SuppressWarnings("NullAway.Init") // set in start
  private Connection tx;

  @SuppressWarnings("NullAway.Init") // set in start
  private GuardedDatabase database;

  private final CoordinationClient client = CoordinationClient.create(InMemoryBackend.create());
  private final Lease lease = client.lock(RESOURCE).acquireAsync().join();
  private long last;

  /// Starts the server, with two accounts.
  @Setup
  public void start() throws SQLException {
    server = SqlDatabase.start(store);
    tx = DriverManager.getConnection(server.url());
    database = GuardedDatabase.using(new SingleConnectionDataSource(tx, true)).createTable();
    tx.setAutoCommit(false);
    execute("CREATE TABLE account (id VARCHAR(20) PRIMARY KEY, balance BIGINT NOT NULL)");
    execute("INSERT INTO account VALUES ('plain', 0), ('guarded', 0)");
    execute(fence.addColumnSql());
    tx.commit();
  }

  /// Stops the server.
  @TearDown
  public void stop() throws SQLException {
    client.close();
    tx.close();
    server.close();
  }

  /// Measures `admit` with a token that was admitted before, which is the usual case.
  @Benchmark
  public void admit(GuardedPair pair) throws Exception {
    pair.run(
        this::plain,
        () -> {
          guard.admit(tx, RESOURCE, TOKEN);
          write("guarded");
          tx.commit();
        });
  }

  /// Measures a call of [GuardedDatabase] with a name that the guard knows.
  @Benchmark
  public void guardedDatabase(GuardedPair pair) throws Exception {
    pair.run(this::plain, () -> database.run(lease, _ -> write("guarded")));
  }

  /// Measures a call of [GuardedDatabase] with a new name, as with a lock for each order.
  @Benchmark
  public void guardedDatabaseWithNewName(GuardedPair pair) throws Exception {
    pair.run(this::plain, () -> database.run("orders/" + ++last, lease, _ -> write("guarded")));
  }

  /// Measures `admitOnce` with a new sequence number for each write.
  @Benchmark
  public void admitOnce(GuardedPair pair) throws Exception {
    pair.run(
        this::plain,
        () -> {
          guard.admitOnce(tx, RESOURCE, TOKEN, ++last);
          write("guarded");
          tx.commit();
        });
  }

  /// Measures `seal` with a newer token for each write.
  @Benchmark
  public void seal(GuardedPair pair) throws Exception {
    pair.run(
        this::plain,
        () -> {
          guard.seal(tx, RESOURCE, FencingToken.of(0, ++last));
          write("guarded");
          tx.commit();
        });
  }

  /// Measures a write that checks a fence column in the changed row itself.
  @Benchmark
  public void fenceColumn(GuardedPair pair) throws Exception {
    pair.run(
        this::plain,
        () -> {
          fence.update(tx, TOKEN, part("balance = ?", ++last), part("id = ?", "guarded"));
          tx.commit();
        });
  }

  /// Measures `admit` with a known token, in a transaction that also reads before it writes.
  @Benchmark
  public void admitThenRead(GuardedPair pair) throws Exception {
    pair.run(
        () -> {
          read("plain");
          plain();
        },
        () -> {
          guard.admit(tx, RESOURCE, TOKEN);
          read("guarded");
          write("guarded");
          tx.commit();
        });
  }

  /// Measures an extra UPDATE of one row in place of a guard, for comparison.
  @Benchmark
  public void secondUpdate(GuardedPair pair) throws Exception {
    pair.run(
        this::plain,
        () -> {
          write("plain");
          write("guarded");
          tx.commit();
        });
  }

  private void plain() throws SQLException {
    write("plain");
    tx.commit();
  }

  private void write(String account) throws SQLException {
    try (PreparedStatement update =
        tx.prepareStatement("UPDATE account SET balance = ? WHERE id = ?")) {
      update.setLong(1, ++last);
      update.setString(2, account);
      update.executeUpdate();
    }
  }

  private void read(String account) throws SQLException {
    try (PreparedStatement select =
        tx.prepareStatement("SELECT balance FROM account WHERE id = ?")) {
      select.setString(1, account);
      try (ResultSet row = select.executeQuery()) {
        row.next();
        last = Math.max(last, row.getLong(1));
      }
    }
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = tx.createStatement()) {
      statement.execute(sql);
    }
  }
}
