package io.tenure.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EntrySubscriptionTest implements EntryListener {
  private final List<String> calls = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({
    "revoked revoked deleted deleted, revoked unregister deleted",
    "deleted revoked failed close, unregister deleted",
    "failed failed deleted revoked, unregister failed",
    "close close revoked deleted failed, unregister"
  })
  void theRevocationAndTheEndAreReportedOnceAndNothingAfterTheEnd(String seen, String expected) {
    EntrySubscription watch =
        new EntrySubscription(this) {
          @Override
          protected void unregister() {
            calls.add("unregister");
          }
        };

    for (String event : seen.split(" ")) {
      switch (event) {
        case "revoked" -> watch.revoked();
        case "deleted" -> watch.deleted();
        case "failed" -> watch.failed(new IllegalStateException("planned"));
        default -> watch.close();
      }
    }

    assertThat(calls).containsExactly(expected.split(" "));
    assertThat(watch.isOver()).isTrue();
  }

  @Override
  public void deleted() {
    calls.add("deleted");
  }

  @Override
  public void failed(Throwable cause) {
    calls.add("failed");
  }

  @Override
  public void revoked() {
    calls.add("revoked");
  }
}
