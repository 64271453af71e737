package io.tenure.fencing;

import static io.tenure.fencing.FencedDatabase.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.tenure.FencingToken;
import io.tenure.Lease;
import io.tenure.LeaseLostException;
import io.tenure.OutcomeUnknownException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/// The calls of [GuardedDatabase], on one connection that no pool repairs.
abstract class GuardedDatabaseGroup extends DatabaseGroup {
  private final Lease lease = new TestLease(ACCOUNT, 5);
  private WatchedConnection.Fault fault = _ -> {};
  private Connection connection;
  private WatchedConnection watched;
  private GuardedDatabase guarded;

  GuardedDatabaseGroup(JdbcFencingContract contract) {
    super(contract);
  }

  @BeforeEach
  void connect() throws SQLException {
    connection = database.connect();
    Connection staysOpen = new SingleConnectionDataSource(connection, true).getConnection();
    watched = new WatchedConnection(staysOpen, step -> fault.before(step));
    guarded =
        GuardedDatabase.using(Proxies.of(DataSource.class, (_, _, _) -> watched.proxy()))
            .withIdleLimit(Duration.ofMinutes(5));
  }

  @AfterEach
  void disconnect() throws SQLException {
    connection.close();
  }

  private void writeOnce() throws SQLException {
    guarded.run(lease, tx -> write(tx, ACCOUNT, 5));
  }

  private void failAt(String failing, String state) {
    fault =
        step -> {
          if (step.equals(failing)) {
            throw new SQLException("injected", state);
          }
        };
  }

  @ParameterizedTest(name = "autocommit {0}")
  @ValueSource(booleans = {true, false})
  void commitsOrRollsBackAndReturnsTheConnectionAsItCame(boolean autoCommit) throws SQLException {
    connection.setAutoCommit(autoCommit);
    guarded = guarded.withTable("marks").createTable();
    IOException failure = new IOException();

    assertThatThrownBy(() ->
            guarded.run(
                lease,
                tx -> {
                  write(tx, ACCOUNT, 4);
                  throw failure;
                }))
        .isSameAs(failure);
    assertThat(connection.getAutoCommit()).isEqualTo(autoCommit);
    writeOnce();

    assertThat(connection.getAutoCommit()).isEqualTo(autoCommit);
    assertThat(watched.steps).filteredOn("close"::equals).hasSize(3);
    assertThat(database.ledger(ACCOUNT)).containsExactly(5L);
    assertThat(JdbcFencingGuard.onTable("marks").highWaterMark(connection, ACCOUNT))
        .contains(lease.token());
  }

  @Test
  void sealsItsReadsAgainstAHolderThatUsesAdmit() throws SQLException {
    database.commitAdmitted(ACCOUNT, 4);

    List<Long> read = guarded.call(lease, tx -> FencedDatabase.ledger(tx, ACCOUNT));

    assertThat(read).containsExactly(4L);
    assertThatThrownBy(() -> database.commitAdmitted(ACCOUNT, 4))
        .isInstanceOf(StaleTokenException.class);
  }

  @Test
  void admitsEachNameInSortedOrderOrOnlyTheGivenResource() throws SQLException {
    guarded.run(new TestLease("b\ta", 2), _ -> {});
    guarded.run("tenant", new TestLease("b", 3), _ -> {});

    assertThat(database.mark("b")).contains(FencingToken.of(0, 2));
    assertThat(database.mark("tenant")).contains(FencingToken.of(0, 3));
    assertThatThrownBy(() -> guarded.run(new TestLease("b\ta", 1), _ -> fail("the work ran")))
        .hasMessageContaining("stale for resource 'a'");
  }

  @Test
  void refusesALeaseThatEndsDuringOrBeforeTheWork() throws SQLException {
    assertThatThrownBy(() ->
            guarded.run(
                lease,
                tx -> {
                  write(tx, ACCOUNT, 5);
                  lease.close();
                }))
        .isInstanceOf(LeaseLostException.class);
    assertThatThrownBy(() -> guarded.run(lease, _ -> fail("the work ran")))
        .isInstanceOf(LeaseLostException.class);

    assertThat(database.ledger(ACCOUNT)).isEmpty();
  }

  @Test
  void admitsAgainInCaseTheTransactionHasEnded() throws SQLException {
    assertThatThrownBy(() ->
            guarded.run(
                lease,
                tx -> {
                  connection.rollback(); // The server does this after a deadlock.
                  database.commitAdmitted(ACCOUNT, 6);
                  write(tx, ACCOUNT, 5);
                }))
        .isInstanceOf(StaleTokenException.class);

    assertThat(database.ledger(ACCOUNT)).containsExactly(6L);
  }

  @Test
  void admitsEveryNameOfALeaseAgain() throws SQLException {
    GuardedDatabase.Work<SQLException> work =
        tx -> {
          connection.rollback();
          database.commitAdmitted("a", 6);
          write(tx, "a", 5);
        };

    assertThatThrownBy(() -> guarded.run(new TestLease("a\tb", 5), work))
        .isInstanceOf(StaleTokenException.class);
    assertThat(database.ledger("a")).containsExactly(6L);
  }

  @ParameterizedTest
  @CsvSource({
    "08006, true",
    "57P01, true",
    "40003, true",
    "HY000, true",
    ", true",
    "40001, false",
    "23505, false"
  })
  void aFailedCommitIsUnknownUnlessTheServerHasRefusedIt(String state, boolean isUnknown) {
    failAt("commit", state);

    assertThatThrownBy(this::writeOnce)
        .isInstanceOf(isUnknown ? OutcomeUnknownException.class : SQLException.class)
        .hasMessageContaining("injected");
  }

  @ParameterizedTest
  @ValueSource(strings = {"autocommit true", "close"})
  void aFailureAfterTheCommitDoesNotFailTheCall(String step) throws SQLException {
    failAt(step, "08006");

    writeOnce();

    assertThat(watched.steps).contains(step).endsWith("close");
    assertThat(database.ledger(ACCOUNT)).containsExactly(5L);
  }

  @Test
  void aFailedRollbackCommitsNothingAndHidesNoFailure() throws SQLException {
    failAt("rollback", "HY000");

    assertThatThrownBy(() ->
            guarded.run(
                lease,
                tx -> {
                  write(tx, ACCOUNT, 5);
                  throw new StackOverflowError();
                }))
        .isInstanceOf(StackOverflowError.class);

    assertThat(database.ledger(ACCOUNT)).isEmpty();
  }

  @Test
  void refusesANestedCallOnlyOnTheSameDataSource() throws SQLException {
    try (var other = Pools.of(database, 1, true)) {
      guarded
          .withTable("tenure_fence")
          .run(
              lease,
              _ -> {
                assertThatIllegalStateException().isThrownBy(this::writeOnce);
                GuardedDatabase.using(other)
                    .run("other", lease, second -> write(second, "other", 5));
                assertThatIllegalStateException().isThrownBy(this::writeOnce);
              });
    }
    assertThat(database.ledger("other")).containsExactly(5L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT-1S", "PT0.999S", "PT577H"})
  void refusesAnIdleLimitThatTheServersCannotKeep(Duration limit) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> guarded = guarded.withIdleLimit(limit))
        .withMessageContainingAll("one second to 24 days", limit.toString());
  }
}
