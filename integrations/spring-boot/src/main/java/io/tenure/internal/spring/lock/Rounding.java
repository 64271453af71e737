package io.tenure.internal.spring.lock;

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

/** Recognizes what a database does to a value that its column cannot keep exactly. */
final class Rounding {
  /** A difference that even a column with fractions of a second can cause. */
  private static final Duration IMPRECISION = Duration.ofMillis(2);

  private Rounding() {}

  /** Returns whether the stored value may be the written one, rounded or padded. */
  static boolean explains(@Nullable Object written, @Nullable Object stored) {
    if (written instanceof String text && stored instanceof String padded) {
      return padded.startsWith(text) && padded.substring(text.length()).isBlank();
    }
    if (asDecimal(written) instanceof BigDecimal exact
        && asDecimal(stored) instanceof BigDecimal rounded) {
      return exact.setScale(rounded.scale(), RoundingMode.HALF_UP).compareTo(rounded) == 0;
    }
    return asTemporal(written) instanceof Temporal exact
        && asTemporal(stored) instanceof Temporal rounded
        && exact.isSupported(ChronoField.NANO_OF_SECOND)
        && isRounded(exact, rounded);
  }

  private static boolean isRounded(Temporal exact, Temporal rounded) {
    Duration difference = Duration.between(exact, rounded).abs();
    return difference.compareTo(IMPRECISION) < 0
        || IntStream.of(10_000_000, 100_000_000, 1_000_000_000)
            .filter(unitNanos -> rounded.get(ChronoField.NANO_OF_SECOND) % unitNanos == 0)
            .anyMatch(unitNanos -> difference.compareTo(Duration.ofNanos(unitNanos)) < 0);
  }

  /** A floating-point number does not show its column's scale, which is usually two or more. */
  private static @Nullable Object asDecimal(@Nullable Object value) {
    if ((value instanceof Double || value instanceof Float)
        && Double.isFinite(((Number) value).doubleValue())) {
      BigDecimal decimal = new BigDecimal(value.toString());
      return decimal.setScale(Math.max(2, decimal.scale()));
    }
    return value;
  }

  @SuppressWarnings("JavaUtilDate") // The application's entities may have such properties.
  private static @Nullable Object asTemporal(@Nullable Object value) {
    if (value instanceof Calendar calendar) {
      return calendar.toInstant();
    }
    // The subclasses in java.sql do not all support toInstant().
    return value instanceof Date date ? Instant.ofEpochMilli(date.getTime()) : value;
  }
}
