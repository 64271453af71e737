package io.tenure.cron;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds the next local time that matches the six fields of a cron expression. Thread-safe. */
final class CronTimes implements UnaryOperator<LocalDateTime> {
  /**
   * How many years ahead to search for the next due date. That is enough for the rarest date,
   * because February 29 falls on every day of the week within this many years.
   */
  private static final int YEARS_SEARCHED = 40;

  private static final LocalDateTime ANY_DAY = LocalDateTime.of(2024, 1, 1, 0, 0);

  private final NavigableSet<Integer> seconds;
  private final NavigableSet<Integer> minutes;
  private final NavigableSet<Integer> hours;
  private final NavigableSet<Integer> months;
  private final CronField dayOfMonth;
  private final CronField dayOfWeek;
  private final boolean eitherDay;

  /**
   * Caches whether a day is due. That depends only on the day's {@link Shape}: its day of the
   * month, its day of the week and the length of its month. There are about 800 such combinations.
   */
  private final Map<Shape, Boolean> days = new ConcurrentHashMap<>();

  private record Shape(int day, DayOfWeek weekday, int lengthOfMonth) {}

  CronTimes(List<CronField> fields, boolean eitherDay) {
    this.seconds = values(fields.get(0), 0, 59, ANY_DAY::withSecond);
    this.minutes = values(fields.get(1), 0, 59, ANY_DAY::withMinute);
    this.hours = values(fields.get(2), 0, 23, ANY_DAY::withHour);
    this.dayOfMonth = fields.get(3);
    this.months = values(fields.get(4), 1, 12, ANY_DAY::withMonth);
    this.dayOfWeek = fields.get(5);
    this.eitherDay = eitherDay;
  }

  private static NavigableSet<Integer> values(
      CronField field, int first, int last, IntFunction<LocalDateTime> time) {
    return IntStream.rangeClosed(first, last)
        .filter(value -> field.matches(time.apply(value)))
        .boxed()
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public LocalDateTime apply(LocalDateTime after) {
    LocalDateTime from = after.withNano(0).plusSeconds(1);
    LocalTime earliest = from.toLocalTime();
    LocalDate end = from.toLocalDate().plusYears(YEARS_SEARCHED);
    for (LocalDate day = from.toLocalDate(); day.isBefore(end); day = day.plusDays(1)) {
      Optional<LocalTime> time = isDue(day) ? firstTime(earliest) : Optional.empty();
      if (time.isPresent()) {
        return day.atTime(time.get());
      }
      earliest = LocalTime.MIDNIGHT;
    }
    return LocalDateTime.MAX;
  }

  private boolean isDue(LocalDate day) {
    return months.contains(day.getMonthValue())
        && days.computeIfAbsent(
            new Shape(day.getDayOfMonth(), day.getDayOfWeek(), day.lengthOfMonth()),
            shape -> matches(day.atStartOfDay()));
  }

  private boolean matches(LocalDateTime day) {
    return eitherDay
        ? dayOfMonth.matches(day) || dayOfWeek.matches(day)
        : dayOfMonth.matches(day) && dayOfWeek.matches(day);
  }

  private Optional<LocalTime> firstTime(LocalTime earliest) {
    for (int hour : hours.tailSet(earliest.getHour())) {
      for (int minute : minutes.tailSet(hour == earliest.getHour() ? earliest.getMinute() : 0)) {
        boolean isSameMinute = hour == earliest.getHour() && minute == earliest.getMinute();
        Integer second = seconds.ceiling(isSameMinute ? earliest.getSecond() : 0);
        if (second != null) {
          return Optional.of(LocalTime.of(hour, minute, second));
        }
      }
    }
    return Optional.empty();
  }
}
