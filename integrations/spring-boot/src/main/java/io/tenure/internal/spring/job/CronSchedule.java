package io.tenure.internal.spring.job;

import io.tenure.Schedule;
import io.tenure.spi.Printable;
import io.tenure.spring.LeaderScheduled;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Optional;
import java.util.TimeZone;
import java.util.function.UnaryOperator;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;

/** Reads the cron expressions of {@link LeaderScheduled}. */
final class CronSchedule {
  private CronSchedule() {}

  /** Equal times let a leader see that a schedule is unchanged without computing its due times. */
  private record Times(String cron, CronExpression expression)
      implements UnaryOperator<LocalDateTime> {
    @Override
    public LocalDateTime apply(LocalDateTime after) {
      return Optional.ofNullable(expression.next(after)).orElse(LocalDateTime.MAX);
    }
  }

  /**
   * Returns {@link Schedule#never} if the job is disabled.
   *
   * @throws IllegalArgumentException if the expression is invalid, or no date matches it
   */
  static Schedule of(String cron, String zone) {
    if (cron.equals(Scheduled.CRON_DISABLED)) {
      return Schedule.never();
    }
    CronExpression expression = CronExpression.parse(cron);
    ZoneId place = zone(zone);
    try {
      // Spring evaluates the expression without a time zone, and Schedule.inZone applies the zone.
      // If Spring applied the zone, it would run a nightly job twice when daylight saving time
      // ends, and skip the job when daylight saving time begins.
      return Schedule.inZone(place, new Times(cron, expression));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("cron = \"" + cron + "\": " + e.getMessage(), e);
    }
  }

  /**
   * Reads a zone as {@code @Scheduled} does, which also knows {@code GMT+8:00} and {@code IST}.
   *
   * @throws IllegalArgumentException if the text is empty or names no zone
   */
  static ZoneId zone(String text) {
    try {
      return ZoneId.of(text);
    } catch (DateTimeException e) {
      return legacyZone(text)
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      "zone = \"%s\" is no time zone: write a region such as Europe/Berlin, an offset such as GMT+08:00, or UTC"
                          .formatted(Printable.line(text)),
                      e));
    }
  }

  /** Returns a warning if Java picks one of an abbreviation's meanings, such as Dhaka for BST. */
  static Optional<String> abbreviationWarning(String text) {
    return ZoneId.SHORT_IDS.containsKey(text)
        ? Optional.of(
            "zone = \"%s\" is an abbreviation, which Java reads as %s: write the region that you mean, in the form Europe/London"
                .formatted(text, zone(text)))
        : Optional.empty();
  }

  private static Optional<ZoneId> legacyZone(String text) {
    try {
      // Spring's parser answers with GMT for any text that begins with GMT and is no zone.
      return Optional.of(StringUtils.parseTimeZoneString(text))
          .filter(zone -> !zone.getID().equals("GMT"))
          .map(TimeZone::toZoneId);
    } catch (IllegalArgumentException | DateTimeException e) {
      return Optional.empty();
    }
  }
}
