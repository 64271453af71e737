package io.tenure.fencing;

import static io.tenure.fencing.FencedDatabase.GUARD;
import static io.tenure.fencing.FencedDatabase.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tenure.FencingToken;
import io.tenure.Lease;
import io.tenure.internal.fencing.Admissions;
import io.tenure.internal.fencing.IdleLimit;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/// What ends a waiter's rounds on PostgreSQL, and what they and the marks cost the server.
abstract class RoundsGroup extends TakeoverGroup {
  private static final String SERVERS_LIMIT = "SHOW idle_in_transaction_session_timeout";
  private static final String OWN_LOCKS =
      "SELECT count(*) FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'advisory'";

  RoundsGroup(JdbcFencingContract contract) {
    super(contract);
  }

  @ParameterizedTest
  @CsvSource({"lock_timeout, 55P03", "statement_timeout, 57014"})
  void theApplicationsTimeoutEndsTheWait(String setting, String state) throws SQLException {
    Connection slow = holder(OLDER, PATIENT);
    Connection next = begin();
    execute(next, "SET %s = '200ms'".formatted(setting));

    assertFailsWith(state, () -> GUARD.admit(next, ACCOUNT, NEWER));
    commitAlive(slow);
  }

  @Test
  void theDriversTimeoutEndsTheWait() throws SQLException {
    holder(OLDER, PATIENT);
    Connection next = begin();
    next.setNetworkTimeout(Runnable::run, 200);

    assertFailsWith("08006", () -> GUARD.admit(next, ACCOUNT, NEWER));
  }

  @Test
  void theRoundsGoOnWhileTheTimeoutsLeaveTime() throws Exception {
    Connection slow = holder(OLDER, PATIENT);
    Connection next = begin();
    execute(next, "SET lock_timeout = '1h'");
    next.setNetworkTimeout(Runnable::run, (int) PATIENT.toMillis());

    Waiter waiter = new Waiter(next, NEWER).awaitSearches(3);

    commitAlive(slow);
    waiter.awaitAdmission();
  }

  @Test
  void theWorkKeepsItsLockTimeoutAfterARound() throws SQLException {
    holder(OLDER, SILENT);
    Connection next = begin();
    execute(next, "SET LOCAL lock_timeout = '7min'");

    GUARD.admit(next, ACCOUNT, NEWER);

    assertThat(text(next, "SHOW lock_timeout")).isEqualTo("7min");
  }

  /// Each is the other's former holder, so both would go on with their rounds.
  @Test
  void aDeadlockIsReported() throws Exception {
    List<Connection> both =
        List.of(hold(begin(), "0", OLDER, PATIENT), hold(begin(), "1", OLDER, PATIENT));
    List<Future<Boolean>> admissions = new ArrayList<>();
    for (Connection tx : both) {
      admissions.add(
          inBackground(() -> {
            try (tx) {
              GUARD.admit(tx, String.valueOf(1 - both.indexOf(tx)), NEWER);
            }
          }));
    }

    assertThat(admissions.stream().map(it -> catchThrowable(it::get)))
        .filteredOn(failure -> failure != null)
        .singleElement()
        .satisfies(failure -> assertThat(failure).hasMessageContaining("deadlock detected"));
  }

  private Connection afterAdmissions(int count) throws SQLException {
    Connection tx = begin();
    for (int i = 0; i < count; i++) {
      GUARD.admit(tx, "item-" + i, NEWER);
    }
    return tx;
  }

  @Test
  void theSixteenthAdmissionEndsAFormerHolder() throws SQLException {
    Connection frozen = holder(OLDER, SILENT);

    GUARD.admit(afterAdmissions(15), ACCOUNT, NEWER);

    assertEnded(frozen);
  }

  @Test
  void theSeventeenthAdmissionOnlyWaitsAndTheNextTransactionCountsAnew() throws SQLException {
    Connection frozen = holder(OLDER, SILENT);
    Connection tx = afterAdmissions(16);
    execute(tx, "SET LOCAL lock_timeout = '100ms'");

    assertFailsWith("55P03", () -> GUARD.admit(tx, ACCOUNT, NEWER));
    execute(frozen, "SELECT 1");

    tx.rollback();
    GUARD.admit(tx, ACCOUNT, NEWER);
    assertEnded(frozen);
  }

  @Test
  void laterAdmissionsTakeEffectOnceAndAreNoSubtransactions() throws SQLException {
    database.commitAdmitted("taken", 3);
    Connection tx = afterAdmissions(40);

    assertThat(GUARD.admitOnce(tx, ACCOUNT, NEWER, 1)).isEqualTo(Admission.APPLY);
    assertThat(GUARD.admitOnce(tx, ACCOUNT, NEWER, 1)).isEqualTo(Admission.APPLIED_BEFORE);
    assertThatThrownBy(() -> GUARD.admit(tx, "taken", NEWER))
        .isInstanceOf(StaleTokenException.class);
    assertThat(text(tx, "SELECT count(DISTINCT xmin::text) FROM tenure_fence WHERE token = 4"))
        .isEqualTo("17");
  }

  @Test
  void onlyTheAdmissionThatSetsTheLimitCountsAsEarly() throws SQLException {
    Connection tx = afterAdmissions(16);
    var limit = Optional.of(new IdleLimit(tx, PATIENT, false));

    for (int i = 0; i < 5; i++) {
      Admissions.of(GUARD).admit(tx, limit, "limited-" + i, NEWER);
    }

    // The sixteen early ones and the first with the limit are subtransactions, and the rest is not.
    assertThat(text(tx, "SELECT count(DISTINCT xmin::text) FROM tenure_fence")).isEqualTo("18");
  }

  @Test
  void theServerAppliesTheLimitOnceAMarkIsMissing() throws SQLException {
    Connection tx = begin();
    var limit = Optional.of(new IdleLimit(tx, Duration.ofMinutes(5), false));
    for (int i = 0; i < 32; i++) {
      Admissions.of(GUARD).admit(tx, limit, "item-" + i % 16, NEWER);
    }
    assertThat(text(tx, SERVERS_LIMIT)).isEqualTo("10min");

    Admissions.of(GUARD).admit(tx, limit, ACCOUNT, NEWER);

    assertThat(text(tx, SERVERS_LIMIT)).isEqualTo("5min");
    assertThat(text(tx, OWN_LOCKS)).isEqualTo("48");
  }

  @ParameterizedTest
  @CsvSource({"false, 5, 10min", "false, 20, 20min", "true, 5, 5min"})
  void theServerWaitsTenMinutesUnlessTheLimitIsLongerOrTheLeaseIsShared(
      boolean isShared, int minutes, String expected) throws SQLException {
    FencingToken token = isShared ? FencingToken.ofShared(0, 1) : OLDER;

    assertThat(text(holder(token, Duration.ofMinutes(minutes)), SERVERS_LIMIT)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGuardedCallShowsItsTokenAndItsLimit(boolean isLimitSet) throws SQLException {
    var byDefault = GuardedDatabase.using(new SingleConnectionDataSource(begin(), true));
    var guarded = isLimitSet ? byDefault.withIdleLimit(Duration.ofMinutes(5)) : byDefault;
    Lease lease = new TestLease(ACCOUNT, 21);
    String marks =
        "SELECT string_agg(objid::text, ' ' ORDER BY objid) FROM pg_locks WHERE pid = pg_backend_pid() AND objsubid = 2";

    String shown = guarded.call(lease, tx -> text(tx, marks) + " " + text(tx, SERVERS_LIMIT));

    assertThat(shown).isEqualTo(isLimitSet ? "0 42 300000 5min" : "0 42 15000 10min");
  }
}
