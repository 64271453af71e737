package io.tenure.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/// What a [GuardedDatabase] sends to PostgreSQL.
abstract class GuardedRequestsGroup extends TakeoverGroup {
  private static final int HOUR_IN_SECONDS = 3_600;

  private final List<Request> requests = new ArrayList<>();

  private record Request(String sql, int timeoutSeconds) {}

  GuardedRequestsGroup(JdbcFencingContract contract) {
    super(contract);
  }

  private void write(Connection real) throws SQLException {
    Connection recording =
        Proxies.of(
            Connection.class,
            (_, method, arguments) -> {
              Object result = Proxies.call(real, method, arguments);
              return result instanceof PreparedStatement statement
                  ? recording(statement, (String) arguments[0])
                  : result;
            });
    GuardedDatabase.using(new SingleConnectionDataSource(recording, true))
        .run(new TestLease(ACCOUNT, 1), tx -> FencedDatabase.write(tx, ACCOUNT, 1));
  }

  private PreparedStatement recording(PreparedStatement real, String sql) {
    return Proxies.of(
        PreparedStatement.class,
        (_, method, arguments) -> {
          if (method.getName().startsWith("execute")) {
            requests.add(new Request(sql, real.getQueryTimeout()));
          }
          return Proxies.call(real, method, arguments);
        });
  }

  /// A cancel ends the wait for a synchronous standby, and the commit then reports success.
  @Test
  void onlyTheCommitHasNoQueryTimeout() throws SQLException {
    write(begin(database.url() + "&queryTimeout=" + HOUR_IN_SECONDS));

    assertThat(requests)
        .extracting(Request::timeoutSeconds)
        .containsExactly(HOUR_IN_SECONDS, HOUR_IN_SECONDS, 0);
    assertThat(requests.getLast().sql()).endsWith("COMMIT");
  }

  /// The driver adds a BEGIN.
  @Test
  void oneWriteTakesThirteenStatements() throws SQLException {
    write(begin());

    assertThat(requests)
        .extracting(request -> request.sql().split(";", -1).length)
        .containsExactly(8, 1, 4);
  }

  @ParameterizedTest
  @FieldSource("io.tenure.fencing.FormerHoldersGroup#DRIVER_SETTINGS")
  void theWriteIsCommittedWithEachSettingOfTheDriver(String settings) throws SQLException {
    write(begin(database.url() + "&" + settings));

    assertThat(database.ledger(ACCOUNT)).containsExactly(1L);
  }
}
