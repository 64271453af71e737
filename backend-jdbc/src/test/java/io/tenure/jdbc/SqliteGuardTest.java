package io.tenure.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.tenure.FencingToken;
import io.tenure.fencing.Admission;
import io.tenure.fencing.JdbcFencingGuard;
import io.tenure.fencing.StaleTokenException;
import io.tenure.testkit.server.NeedsStore;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link JdbcFencingGuard} protects data in a SQLite file. */
@NeedsStore("sqlite")
class SqliteGuardTest {
  private static final JdbcFencingGuard GUARD = JdbcFencingGuard.onTable("tenure_fence");
  private static final FencingToken OLD = FencingToken.of(0, 1);
  private static final FencingToken NEW = FencingToken.of(0, 2);

  private Connection first;
  private Connection second;

  @BeforeEach
  void connect(@TempDir Path directory) throws SQLException {
    String url =
        "jdbc:sqlite:" + directory.resolve("data.db") + "?journal_mode=WAL&busy_timeout=10";
    first = DriverManager.getConnection(url);
    second = DriverManager.getConnection(url);
    GUARD.createTable(first);
    GUARD.createTable(second);
    first.setAutoCommit(false);
    second.setAutoCommit(false);
  }

  @AfterEach
  void disconnect() throws SQLException {
    first.close();
    second.close();
  }

  @Test
  void anOlderTokenIsRefusedAfterANewerTokenWasCommitted() throws SQLException {
    GUARD.admit(first, "accounts", OLD);
    GUARD.admit(first, "accounts", OLD);
    first.commit();
    GUARD.seal(second, "accounts", NEW);
    second.commit();

    assertThatExceptionOfType(StaleTokenException.class)
        .isThrownBy(() -> GUARD.admit(first, "accounts", OLD));
    GUARD.admit(first, "Accounts", OLD);
  }

  @Test
  void aRollbackTakesBackTheMark() throws SQLException {
    GUARD.admit(second, "accounts", NEW);
    second.rollback();

    GUARD.admit(first, "accounts", OLD);
    assertThat(GUARD.highWaterMark(first, "accounts")).contains(OLD);
  }

  @Test
  void aNumberedWriteIsAppliedOnce() throws SQLException {
    assertThat(GUARD.admitOnce(first, "accounts", OLD, 1)).isEqualTo(Admission.APPLY);
    first.commit();

    assertThat(GUARD.admitOnce(second, "accounts", OLD, 1)).isEqualTo(Admission.APPLIED_BEFORE);
  }

  @Test
  void aSuccessorIsToldToRetryWhileTheAdmittedTransactionIsOpen() throws SQLException {
    GUARD.admit(first, "accounts", OLD);

    assertThatExceptionOfType(SQLTransactionRollbackException.class)
        .isThrownBy(() -> GUARD.admit(second, "accounts", NEW));
    second.rollback();
    first.commit();
    GUARD.admit(second, "accounts", NEW);
  }

  @Test
  void aSnapshotFromBeforeTheSealAdmitsNothing() throws SQLException {
    assertThat(GUARD.highWaterMark(first, "accounts")).isEmpty();
    GUARD.seal(second, "accounts", NEW);
    second.commit();

    assertThatExceptionOfType(SQLTransactionRollbackException.class)
        .isThrownBy(() -> GUARD.admit(first, "accounts", OLD));
  }
}
