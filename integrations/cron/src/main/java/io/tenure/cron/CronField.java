package io.tenure.cron;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.tenure.spi.Printable;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One field of a cron expression. The cron-utils library parses and evaluates each field
 * separately, as part of an expression whose other fields match everything. An error can therefore
 * name its field, and {@link CronTimes} decides how the two day fields combine.
 */
final class CronField {
  private static final int FIELDS = 6;
  private static final CronParser PARSER =
      new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.SPRING53));

  private static final List<String> ALLOWED =
      List.of("0-59", "0-59", "0-23", "1-31, L or W", "1-12 or JAN-DEC", "0-7, SUN-SAT, L or #");

  /**
   * The comma-separated parts of this field. The field matches a time if any of its parts matches.
   */
  private final List<Predicate<ZonedDateTime>> parts;

  private CronField(List<Predicate<ZonedDateTime>> parts) {
    this.parts = parts;
  }

  static CronField parse(int position, String name, String text) {
    try {
      return new CronField(
          Stream.of(text.split(",", -1)).map(part -> part(position, part)).toList());
    } catch (RuntimeException e) {
      throw new IllegalArgumentException(
          "the field '%s' is '%s', but it allows %s, with *, ranges, lists and steps"
              .formatted(name, Printable.line(text), ALLOWED.get(position)),
          e);
    }
  }

  private static Predicate<ZonedDateTime> part(int position, String text) {
    List<String> fields = new ArrayList<>(Collections.nCopies(FIELDS, "*"));
    // The smaller time units are set to 0, so that cron-utils has fewer times to enumerate.
    for (int smaller = 0; smaller < Math.min(position, 3); smaller++) {
      fields.set(smaller, "0");
    }
    fields.set(position, text.equals("?") && position >= 3 ? "*" : text.toUpperCase(Locale.ROOT));
    ExecutionTime times = ExecutionTime.forCron(PARSER.parse(String.join(" ", fields)).validate());
    // W means the nearest weekday, but at the end of a month cron-utils may wrongly match a Sunday,
    // so Sundays are excluded here.
    boolean needsWeekday = text.toUpperCase(Locale.ROOT).endsWith("W");
    return at -> matches(times, at) && !(needsWeekday && at.getDayOfWeek() == DayOfWeek.SUNDAY);
  }

  /**
   * Returns whether this field matches a time. The caller must set the time units that are smaller
   * than this field's unit to 0, for example the seconds for the minute field.
   */
  boolean matches(LocalDateTime time) {
    ZonedDateTime at = time.atZone(ZoneOffset.UTC);
    return parts.stream().anyMatch(part -> part.test(at));
  }

  private static boolean matches(ExecutionTime part, ZonedDateTime at) {
    try {
      return part.nextExecution(at.minusSeconds(1)).filter(at::isEqual).isPresent();
    } catch (DateTimeException e) {
      // For "31W" (the weekday nearest to the 31st), cron-utils throws when its search reaches a
      // month without a 31st. The search has then passed the given time, so that time does not
      // match.
      return false;
    }
  }
}
