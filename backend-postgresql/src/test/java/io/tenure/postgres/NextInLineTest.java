package io.tenure.postgres;

import static io.tenure.testkit.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.spi.Entry;
import io.tenure.spi.EntryListener;
import io.tenure.spi.StoreSession;
import io.tenure.testkit.WatchedEntry;
import io.tenure.testkit.server.NeedsStore;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The core grants the lock to the next in line when the watch on the entry ahead reports. */
@NeedsStore("postgresql")
@Tag("safety")
class NextInLineTest extends WithDatabase {
  private final StoreSession others = answer(patient.store(url).openSession());
  private final StoreSession waiter = answer(patient.store(url).openSession());
  private final Entry ahead = enqueue(others);
  private final Entry own = enqueue(waiter);
  private final CompletableFuture<Boolean> granted = new CompletableFuture<>();

  private static Entry enqueue(StoreSession session) {
    return answer(session.enqueue(X, Patient.entry())).self();
  }

  private void watchAhead() {
    waiter.watchAhead(
        own,
        ahead,
        0,
        new EntryListener() {
          @Override
          public void deleted() {
            granted.complete(true);
          }

          @Override
          public void failed(Throwable cause) {
            granted.completeExceptionally(cause);
          }
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWaiterThatWasForcedOutIsNotGranted(boolean hasNewHolder) {
    watchAhead();
    database.execute("DELETE FROM tenure_entry WHERE revision = " + own.revision());
    if (hasNewHolder) {
      enqueue(others);
    }

    answer(others.remove(ahead));

    // The second watch begins after the poll that has shown the release to the first.
    answer(WatchedEntry.of(waiter, ahead, 0).deleted());
    answer(WatchedEntry.ofOwn(waiter, own, 0).deleted());
    assertThat(granted).isNotDone();
  }

  @Test
  void aLivingWaiterIsGranted() {
    watchAhead();
    enqueue(others);

    answer(others.remove(ahead));

    assertThat(answer(granted)).isTrue();
  }
}
