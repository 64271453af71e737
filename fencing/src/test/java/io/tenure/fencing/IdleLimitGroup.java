package io.tenure.fencing;

import static io.tenure.fencing.FencedDatabase.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tenure.Lease;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/// The idle limit of [GuardedDatabase], on a server that has one.
abstract class IdleLimitGroup extends DatabaseGroup {
  /// A query for the limits, its result by default and if the server applies the default limit, and
  /// its start after a limit of ten minutes.
  record Settings(
      String query, String byDefault, String strict, String setTenMinutes, String tenMinutes) {}

  private final Lease lease = new TestLease(ACCOUNT, 5);
  private final Settings settings;

  IdleLimitGroup(JdbcFencingContract contract, Settings settings) {
    super(contract);
    this.settings = settings;
  }

  private String limits(Connection connection) throws SQLException {
    return Sql.query(
        connection, settings.query(), List.of(), row -> row.next() ? row.getString(1) : "");
  }

  @Test
  void isOnlyLoweredAndEndsWithTheTransaction() throws SQLException {
    try (Connection connection = database.connect()) {
      var guarded = GuardedDatabase.using(new SingleConnectionDataSource(connection, true));
      String before = limits(connection);

      guarded.run(lease, tx -> assertThat(limits(tx)).isEqualTo(settings.byDefault()));
      assertThat(limits(connection)).isEqualTo(before);
      assertThatThrownBy(() -> guarded.run(new TestLease(ACCOUNT, 4), _ -> {}))
          .isInstanceOf(StaleTokenException.class);
      assertThat(limits(connection)).isEqualTo(before);

      FencedDatabase.execute(connection, settings.setTenMinutes());
      guarded
          .withIdleLimit(Duration.ofDays(24))
          .run(lease, tx -> assertThat(limits(tx)).startsWith(settings.tenMinutes()));
    }
  }

  @Test
  void outlastsARollbackOfTheWork() throws SQLException {
    try (Connection connection = database.connect()) {
      var guarded = GuardedDatabase.using(new SingleConnectionDataSource(connection, true));
      String before = limits(connection);
      GuardedDatabase.Work<SQLException> work =
          tx -> {
            tx.rollback();
            assertThat(limits(tx)).isEqualTo(settings.strict());
          };

      assertThatThrownBy(() -> guarded.run(lease, work)).isInstanceOf(SQLException.class);
      assertThat(limits(connection)).isEqualTo(before);
    }
  }

  @Test
  void endsAnIdleTransactionWithAnErrorThatNamesTheSetter() throws SQLException {
    assertThat(failureAfterIdling(tx -> write(tx, ACCOUNT, 5)))
        .hasMessageContainingAll("for 1 s", "withIdleLimit");
    assertThat(database.ledger(ACCOUNT)).doesNotContain(5L);
  }

  @Test
  void namesTheSetterIfALibraryWrapsTheError() throws SQLException {
    assertThat(
            failureAfterIdling(tx ->
                new JdbcTemplate(new SingleConnectionDataSource(tx, true)).execute("SELECT 1")))
        .hasStackTraceContaining("withIdleLimit");
  }

  @Test
  void isNotBlamedForAConnectionThatBreaksSooner() throws SQLException {
    try (Connection connection = database.connect()) {
      var guarded =
          GuardedDatabase.using(new SingleConnectionDataSource(connection, true))
              .withIdleLimit(Duration.ofMinutes(5));
      GuardedDatabase.Work<SQLException> work =
          tx -> {
            connection.abort(Runnable::run);
            write(tx, ACCOUNT, 5);
          };

      assertThatThrownBy(() -> guarded.run(lease, work))
          .isInstanceOf(SQLException.class)
          .hasMessageNotContaining("withIdleLimit");
    }
  }

  private Throwable failureAfterIdling(GuardedDatabase.Work<SQLException> rest)
      throws SQLException {
    database.commitAdmitted(ACCOUNT, 4);
    try (var pool = Pools.of(database, 1, true)) {
      var guarded = GuardedDatabase.using(pool).withIdleLimit(Duration.ofSeconds(1));
      return catchThrowable(() ->
          guarded.run(
              lease,
              tx -> {
                database.commitAdmitted(ACCOUNT, 6); // This waits until the server has ended tx.
                rest.run(tx);
              }));
    }
  }
}
