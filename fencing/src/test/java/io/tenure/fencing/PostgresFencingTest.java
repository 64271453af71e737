package io.tenure.fencing;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class PostgresFencingTest extends JdbcFencingContract {
  @Override
  DatabaseServer startServer() throws Exception {
    return new PostgresServer();
  }

  /** PostgreSQL's driver would report the commit of the aborted transaction as a success. */
  @Test
  void aGuardedCallFailsIfItsWorkHasCaughtAnError() throws SQLException {
    try (FencedDatabase database = FencedDatabase.on(server());
        var pool = Pools.of(database, 1, true)) {
      GuardedDatabase.Work<SQLException> work =
          tx ->
              assertThatThrownBy(() -> FencedDatabase.execute(tx, "SELECT 1 / 0"))
                  .hasMessageContaining("division by zero");

      assertThatThrownBy(() -> GuardedDatabase.using(pool).run(new TestLease("r", 1), work))
          .hasMessageContaining("transaction is aborted");
    }
  }

  @Nested
  class IdleLimit extends IdleLimitGroup {
    IdleLimit() {
      super(
          PostgresFencingTest.this,
          new Settings(
              "SELECT concat_ws(' ', current_setting('idle_in_transaction_session_timeout'),"
                  + " current_setting('tcp_user_timeout'), current_setting('client_connection_check_interval'))",
              "15s 15000 1s",
              "SET idle_in_transaction_session_timeout = '10min'",
              "10min "));
    }
  }
}
