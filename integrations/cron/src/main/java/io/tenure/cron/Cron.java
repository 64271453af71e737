package io.tenure.cron;

import io.tenure.Schedule;
import io.tenure.spi.Printable;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Creates schedules from cron expressions.
 *
 * <pre>{@code
 * Schedule nightly = Cron.schedule("0 2 * * *", ZoneId.of("Europe/Berlin"));
 * }</pre>
 */
public final class Cron {
  private static final List<String> FIELDS =
      List.of("second", "minute", "hour", "day of month", "month", "day of week");
  private static final int DAY_OF_MONTH = 3;
  private static final int DAY_OF_WEEK = 5;

  private static final Map<String, String> MACROS =
      Map.of(
          "@yearly",
          "0 0 1 1 *",
          "@annually",
          "0 0 1 1 *",
          "@monthly",
          "0 0 1 * *",
          "@weekly",
          "0 0 * * 0",
          "@daily",
          "0 0 * * *",
          "@midnight",
          "0 0 * * *",
          "@hourly",
          "0 * * * *");

  private Cron() {}

  /**
   * Reads a cron expression. It has one of these forms:
   *
   * <ul>
   *   <li>Five fields, as in Unix: minute, hour, day of month, month, day of week. If both day
   *       fields are restricted, a day is due when <em>either</em> of them matches.
   *   <li>Six fields, as in Spring, which begin with the second. A day is due when <em>both</em>
   *       day fields match.
   *   <li>{@code @yearly}, {@code @annually}, {@code @monthly}, {@code @weekly}, {@code @daily},
   *       {@code @midnight} or {@code @hourly}.
   * </ul>
   *
   * @param expression the expression
   * @param zone the zone of the expression's times, which must be the same in all replicas
   * @return a schedule that handles daylight saving time as {@link Schedule#inZone} describes
   * @throws IllegalArgumentException if a field is invalid, naming that field, or if no date
   *     matches
   */
  public static Schedule schedule(String expression, ZoneId zone) {
    String text = expression.strip();
    List<String> fields =
        new ArrayList<>(
            List.of(MACROS.getOrDefault(text.toLowerCase(Locale.ROOT), text).split("\\s+")));
    boolean isUnix = fields.size() == FIELDS.size() - 1;
    if (isUnix) {
      fields.add(0, "0");
    }
    try {
      if (fields.size() != FIELDS.size()) {
        throw new IllegalArgumentException(
            "it needs five fields, six fields, or a word such as @daily");
      }
      // In the day of the week, "*/n" counts from Sunday in Unix and from Monday in Spring, so the
      // star is replaced by an explicit range.
      List<String> explicit = new ArrayList<>(fields);
      explicit.set(DAY_OF_WEEK, fields.get(DAY_OF_WEEK).replace("*/", isUnix ? "0-6/" : "1-7/"));
      List<CronField> parsed =
          IntStream.range(0, FIELDS.size())
              .mapToObj(i -> CronField.parse(i, FIELDS.get(i), explicit.get(i)))
              .toList();
      // In Unix cron, a day is due if either day field matches, but only if both fields are
      // restricted. Unix cron decides that by the first character alone, so a field such as "*/2"
      // counts as unrestricted.
      boolean eitherDay =
          isUnix
              && !fields.get(DAY_OF_MONTH).matches("[*?].*")
              && !fields.get(DAY_OF_WEEK).matches("[*?].*");
      return Schedule.inZone(zone, new CronTimes(parsed, eitherDay));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the cron expression '" + Printable.line(expression) + "' is invalid: " + e.getMessage(),
          e);
    }
  }
}
