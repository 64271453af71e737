package io.tenure.internal.cas;

import io.tenure.spi.StoreException;
import java.time.Duration;

/** The failure of a request during the quarantine. */
final class Paused extends StoreException {
  private static final long serialVersionUID = 1L;

  final Duration left;

  Paused(Settings settings, Duration left) {
    super(Outcome.NOT_DONE, message(settings, left));
    this.left = left;
  }

  private static String message(Settings settings, Duration left) {
    return ("%s is in quarantine for %d more seconds, because it is new, has restarted, has failed"
            + " over or has lost records. No lock is granted until every lease that it may have"
            + " forgotten has ended. %sIn tests and development, set"
            + " allowTwoHoldersAfterDataLoss=true, or in Spring Boot"
            + " tenure.allow-two-holders-after-data-loss=true")
        .formatted(
            settings.store(),
            left.plusNanos(999_999_999).toSeconds(),
            settings.waitsOutQuarantine()
                ? ""
                : "The time passes only while a client runs, so a short-lived program needs"
                    + " waitOutQuarantine=true. ");
  }
}
