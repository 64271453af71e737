package io.tenure.internal.spring.lock.jpa;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Calendar;
import java.util.Date;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// What a column does to a value: it rounds numbers and times, pads texts, and reorders JSON. The
/// session knows only what it has written.
final class Rounding {
  private Rounding() {}

  /// Returns whether a column may have made the stored value of the written one.
  static boolean explains(Object written, Object stored) {
    if (written instanceof String text && stored instanceof String kept) {
      return kept.stripTrailing().equals(text.stripTrailing()) || JsonText.isSame(text, kept);
    }
    return isRounded(asDecimal(written), asDecimal(stored))
        || isRounded(asTime(written), asTime(stored));
  }

  private static boolean isRounded(@Nullable BigDecimal exact, @Nullable BigDecimal kept) {
    return exact != null
        && kept != null
        && exact.setScale(kept.scale(), RoundingMode.HALF_UP).compareTo(kept) == 0;
  }

  private static boolean isRounded(@Nullable Temporal exact, @Nullable Temporal kept) {
    if (exact == null || kept == null || !kept.isSupported(ChronoField.NANO_OF_SECOND)) {
      return false;
    }
    // This is the coarsest unit to which a column may have rounded the time.
    int millis =
        IntStream.of(1_000, 100, 10)
            .filter(unit -> kept.get(ChronoField.NANO_OF_SECOND) % (unit * 1_000_000) == 0)
            .findFirst()
            .orElse(2);
    return Duration.between(exact, kept).abs().toMillis() < millis;
  }

  /// A floating-point number does not show its column's scale, which is usually two or more.
  private static @Nullable BigDecimal asDecimal(Object value) {
    if ((value instanceof Double || value instanceof Float)
        && Double.isFinite(((Number) value).doubleValue())) {
      BigDecimal decimal = new BigDecimal(value.toString());
      return decimal.setScale(Math.max(2, decimal.scale()));
    }
    return value instanceof BigDecimal decimal ? decimal : null;
  }

  static boolean isTime(@Nullable Object value) {
    return asTime(value) != null;
  }

  @SuppressWarnings("JavaUtilDate") // The application's entities may have such properties.
  private static @Nullable Temporal asTime(@Nullable Object value) {
    return switch (value) {
      case Temporal time -> time;
      case Calendar calendar -> calendar.toInstant();
      case Date date -> Instant.ofEpochMilli(date.getTime());
      case null, default -> null;
    };
  }
}
