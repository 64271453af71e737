package io.tenure.internal.recipe;

import io.tenure.Schedule;
import io.tenure.Versioned;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Which schedules the leaders of a task have had, so that a changed one does not make up for times
 * that were never due, and how often the present run was interrupted. It has a cell of its own:
 * earlier clients refuse a {@link ScheduleRecord} with more fields, and may lead in turns with this
 * one.
 *
 * <p>During a rolling update replicas with two schedules lead in any order. The new one keeps what
 * was due while an old one led, and the old one makes up for nothing.
 *
 * @param latest the schedule of the latest leader, as its {@link #id}
 * @param newest the one that was deployed last
 * @param replaced the one that it has replaced
 * @param since when the newest one led first
 * @param interrupted a due time whose run was interrupted by an orderly end
 * @param times how often
 */
record ScheduleChanges(
    String latest,
    String newest,
    String replaced,
    Instant since,
    Optional<Instant> interrupted,
    int times)
    implements ScheduleCell.Content {
  /** A schedule that comes back after this time was deployed again. */
  private static final Duration LONGEST_UPDATE = Duration.ofHours(1);

  /** While a replica that has the task switched on is restarted, the task is not switched off. */
  private static final Duration LONGEST_RESTART = Duration.ofMinutes(1);

  private static final String OFF = "off=";

  /** Later versions may add fields. */
  private static final Pattern TEXT =
      Pattern.compile(
          "latest=(\\S+) newest=(\\S+) replaced=(\\S+) since=(\\S+)(?: interrupted=(\\S+)"
              + " times=(\\d{1,9}))?(?: .*)?");

  /** Where schedules are compared: in the past, whose time zones do not change. */
  private static final Instant SAMPLES = Instant.parse("2024-01-01T00:00:00Z");

  /** All hours and days of the week, and more than a year. */
  private static final Duration SAMPLE_EVERY = Duration.parse("P3DT7H13M7S");

  private static final int SAMPLE_COUNT = 128;

  static ScheduleChanges first(String schedule, Instant now) {
    return new ScheduleChanges(schedule, schedule, schedule, now, Optional.empty(), 0);
  }

  /** A leader with a schedule begins its term. */
  ScheduleChanges ledBy(String schedule, Instant now) {
    boolean isUpdate =
        now.isBefore(since.plus(LONGEST_UPDATE))
            && (schedule.equals(newest) || schedule.equals(replaced));
    return schedule.equals(latest) || isUpdate
        ? new ScheduleChanges(schedule, newest, replaced, since, interrupted, times)
        : new ScheduleChanges(schedule, schedule, latest, now, interrupted, times);
  }

  /** Whether the latest leader's schedule counts from its term on only. */
  boolean isChangeOf(ScheduleChanges before) {
    boolean isBack = latest.equals(newest) && since.equals(before.since);
    return !latest.equals(before.latest) && !isBack;
  }

  /** A run was interrupted by an orderly end. */
  ScheduleChanges interrupted(Instant due) {
    return new ScheduleChanges(
        latest, newest, replaced, since, Optional.of(due), interruptions(due) + 1);
  }

  int interruptions(Instant due) {
    return interrupted.equals(Optional.of(due)) ? times : 0;
  }

  @Override
  public byte[] encode() {
    String run = interrupted.map(due -> " interrupted=" + due + " times=" + times).orElse("");
    return ("latest=%s newest=%s replaced=%s since=%s".formatted(latest, newest, replaced, since)
            + run)
        .getBytes(StandardCharsets.UTF_8);
  }

  /** Empty if the cell is not of this form: then nothing is known. */
  static Optional<ScheduleChanges> decode(Versioned stored) {
    Matcher text = TEXT.matcher(stored.text());
    try {
      return text.matches()
          ? Optional.of(
              new ScheduleChanges(
                  text.group(1),
                  text.group(2),
                  text.group(3),
                  Instant.parse(text.group(4)),
                  Optional.ofNullable(text.group(5)).map(Instant::parse),
                  text.group(6) == null ? 0 : Integer.parseInt(text.group(6))))
          : Optional.empty();
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }

  /** The content of the cell while the task is switched off in all replicas. */
  static byte[] off(Instant since) {
    return (OFF + since).getBytes(StandardCharsets.UTF_8);
  }

  static boolean isOff(Versioned stored) {
    return stored.text().startsWith(OFF);
  }

  /** Whether the task was switched off, and not only restarted. */
  static boolean wasOff(Versioned stored, Instant now) {
    try {
      return isOff(stored)
          && !Instant.parse(stored.text().substring(OFF.length()))
              .plus(LONGEST_RESTART)
              .isAfter(now);
    } catch (DateTimeException e) {
      return false;
    }
  }

  /** Identifies a schedule by some of its due times, the same in all processes. */
  static String id(Schedule schedule) {
    long hash = 0;
    for (int i = 0; i < SAMPLE_COUNT; i++) {
      hash = 1_000_003 * hash + sample(schedule, SAMPLES.plus(SAMPLE_EVERY.multipliedBy(i)));
    }
    return Long.toHexString(hash);
  }

  private static long sample(Schedule schedule, Instant after) {
    try {
      Instant next = schedule.next(after);
      return next.getEpochSecond() * 31 + next.getNano();
    } catch (RuntimeException e) {
      // It may fail for the past, where it is not needed otherwise.
      return -1;
    }
  }
}
