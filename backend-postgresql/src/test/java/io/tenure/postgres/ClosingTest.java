package io.tenure.postgres;

import static io.tenure.testkit.Eventually.answer;
import static io.tenure.testkit.Eventually.throughout;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.spi.Entry;
import io.tenure.spi.StoreConnection;
import io.tenure.spi.StoreSession;
import io.tenure.testkit.server.NeedsStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A closed client leaves no rows, even if one of its requests was running when it closed. */
@NeedsStore("postgresql")
class ClosingTest extends WithDatabase {
  /**
   * Pauses a removal after it has locked its entry, for as long as the test holds the advisory lock
   * 7. The function then ends with the given statement.
   */
  private static final String PAUSE_FIRST_REMOVAL =
      """
      CREATE SEQUENCE removals;
      CREATE FUNCTION pause() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0 AS $$ BEGIN
        IF nextval('removals') = 1 THEN PERFORM pg_advisory_xact_lock(7); %s; END IF;
        RETURN NULL;
      END $$;
      CREATE TRIGGER pause AFTER DELETE ON tenure_entry FOR EACH ROW EXECUTE FUNCTION pause();
      SELECT pg_advisory_lock(7)""";

  @ParameterizedTest
  @ValueSource(strings = {"RETURN NULL", "RAISE 'the removal fails'"})
  void aReleaseThatRunsWhileTheSessionIsClosedLeavesNoRow(String endOfRemoval) {
    StoreConnection store = patient.store(url);
    StoreSession session = answer(store.openSession());
    Entry entry = answer(session.enqueue(X, Patient.entry())).self();
    database.execute(PAUSE_FIRST_REMOVAL.formatted(endOfRemoval));
    session.remove(entry);
    awaitBlocked(1);
    answer(session.close());
    assertThat(database.flag("SELECT ended FROM tenure_session")).isTrue();

    CompletableFuture<Void> closed = CompletableFuture.runAsync(store::close);
    throughout(Duration.ofMillis(150), () -> assertThat(closed).isNotDone());
    database.execute("SELECT pg_advisory_unlock(7)");
    answer(closed);

    assertThat(database.number("SELECT count(*) FROM tenure_session")).isZero();
    assertThat(database.number("SELECT count(*) FROM tenure_entry")).isZero();
  }
}
