package io.tenure.kubernetes.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DenialsTest {
  private static final Reply OK = new Reply(200, Map.of(), "");
  private static final Reply DENIED =
      new Reply(403, Map.of("message", "User \"a\" cannot patch resource \"leases\""), "");

  private final AtomicLong now = new AtomicLong();
  private final Denials denials = new Denials(now::get);

  private void assertOutage(Reply reply) {
    assertThatThrownBy(() -> denials.filter("PATCH", reply))
        .isInstanceOfSatisfying(
            StoreException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_DONE));
  }

  @Test
  void aVerbThatHasNeverWorkedIsRefusedAtOnce() {
    denials.filter("GET", OK);
    denials.filter("PATCH", new Reply(503, Map.of(), ""));
    assertThat(denials.filter("PATCH", DENIED)).isSameAs(DENIED);
  }

  @Test
  void aVerbThatHasWorkedIsRefusedOnlyAfterMinutesOfDenials() {
    denials.filter("PATCH", OK);
    assertOutage(new Reply(401, Map.of(), ""));
    now.addAndGet(Denials.GRACE.toNanos() - 1);
    assertOutage(DENIED);
    now.incrementAndGet();
    assertThat(denials.filter("PATCH", DENIED)).isSameAs(DENIED);

    denials.filter("PATCH", OK);
    assertOutage(DENIED);
  }

  @Test
  void aPolicyThatForbidsTheRequestIsNoOutage() {
    denials.filter("PATCH", OK);
    Reply forbidden = new Reply(403, Map.of("message", "admission webhook denied the request"), "");
    assertThat(denials.filter("PATCH", forbidden)).isSameAs(forbidden);
  }
}
