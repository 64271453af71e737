package io.tenure.internal.cas;

import io.tenure.spi.StoreException;
import java.time.Duration;

/** The failure of a request during the quarantine. */
final class Paused extends StoreException {
  private static final long serialVersionUID = 1L;

  final Duration left;

  Paused(Settings settings, Duration length, Duration left) {
    super(Outcome.NOT_DONE, message(settings, length, left));
    this.left = left;
  }

  private static String message(Settings settings, Duration length, Duration left) {
    return ("%s is in quarantine for %d more seconds, because it is new, has restarted, has failed"
            + " over or has lost records. No lock is granted until every lease that it may have"
            + " forgotten has ended. %s%s")
        .formatted(
            settings.store(),
            seconds(left),
            settings.waitsOutQuarantine()
                ? ""
                : "The time passes only while a client runs, so a short-lived program needs"
                    + " waitOutQuarantine=true. ",
            advice(settings, length));
  }

  /** No setting ends a stored pause, because a first use looks like a loss of data. */
  private static String advice(Settings settings, Duration length) {
    if (settings.quarantine().isZero()) {
      return ("A client without allowTwoHoldersAfterDataLoss began or demanded this quarantine of %d"
              + " seconds, so it applies to this client too. In tests and development, you can stop"
              + " all clients and delete Tenure's keys or its table")
          .formatted(seconds(length));
    }
    return "In tests and development, set allowTwoHoldersAfterDataLoss=true, or in Spring Boot"
        + " tenure.allow-two-holders-after-data-loss=true. That does not end a quarantine that has"
        + " begun, so also stop all clients and delete Tenure's keys or its table";
  }

  private static long seconds(Duration time) {
    return time.plusNanos(999_999_999).toSeconds();
  }
}
