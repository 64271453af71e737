package io.tenure.internal.recipe;

import io.tenure.Schedule;
import io.tenure.Versioned;
import io.tenure.spi.Printable;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The progress of a schedule, as stored for all replicas.
 *
 * @param done every due time up to this one is finished or skipped; initially the start of the
 *     first leader
 * @param running a due time whose run was started and is not known to have finished
 * @param starts how often that was started
 */
record ScheduleRecord(Instant done, Optional<Instant> running, int starts)
    implements ScheduleCell.Content {
  /** How many missed due times are listed. */
  static final int MAX_MISSED = 100;

  private static final Pattern TEXT =
      Pattern.compile("done=(\\S+)(?: running=(\\S+) starts=(\\d{1,9}))?");

  static ScheduleRecord begun(Instant now) {
    return new ScheduleRecord(now, Optional.empty(), 0);
  }

  ScheduleRecord started(Instant due) {
    return new ScheduleRecord(done, Optional.of(due), starts + 1);
  }

  /** The record after an orderly interrupt of the run, which does not count as a start. */
  ScheduleRecord handedOver() {
    return new ScheduleRecord(done, running, starts - 1);
  }

  ScheduleRecord finished(Instant due) {
    return begun(later(done, due));
  }

  /** The record for a schedule that is new, or has changed: nothing was due before this moment. */
  ScheduleRecord since(Instant now) {
    return new ScheduleRecord(later(done, now), running, starts);
  }

  /**
   * Whether the latest run may have been one of this schedule. A time within a minute is taken for
   * the start of the first leader, after which missed runs are still due.
   */
  boolean isOf(Schedule schedule) {
    return !done.truncatedTo(ChronoUnit.MINUTES).equals(done)
        || next(schedule, done.minusNanos(1)).equals(done);
  }

  private static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }

  /** The time of the next run: that of the unfinished run, or else the next due time. */
  Instant first(Schedule schedule) {
    return running.orElseGet(() -> next(schedule, done));
  }

  /** The due time to run now: the unfinished one, or else the latest. */
  Optional<Instant> due(Schedule schedule, Instant now) {
    Instant first = first(schedule);
    if (first.isAfter(now)) {
      return Optional.empty();
    }
    if (running.isPresent()) {
      return running;
    }
    Instant due = first;
    // There may be millions after a long outage, so the search begins shortly before now.
    for (long seconds = 1; ; seconds *= 2) {
      Instant recent = now.minusSeconds(seconds);
      if (!recent.isAfter(first)) {
        break;
      }
      Instant candidate = next(schedule, recent);
      if (!candidate.isAfter(now)) {
        due = candidate;
        break;
      }
    }
    for (Instant later = next(schedule, due); !later.isAfter(now); later = next(schedule, due)) {
      due = later;
    }
    return Optional.of(due);
  }

  /** The due times before this one that were not run, the oldest first, a limited number. */
  List<Instant> missedBefore(Instant due, Schedule schedule) {
    List<Instant> missed = new ArrayList<>();
    if (running.isPresent()) {
      // They were listed at its first start.
      return missed;
    }
    for (Instant next = next(schedule, done);
        next.isBefore(due) && missed.size() < MAX_MISSED;
        next = next(schedule, next)) {
      missed.add(next);
    }
    return missed;
  }

  /** Whether this host's clock is more than an interval behind the record. */
  boolean isAheadOf(Instant now, Schedule schedule) {
    return latest().isAfter(now) && !next(schedule, next(schedule, now)).isAfter(latest());
  }

  Instant latest() {
    return running.map(due -> later(done, due)).orElse(done);
  }

  static Instant next(Schedule schedule, Instant after) {
    Instant next = schedule.next(after);
    if (next == null || !next.isAfter(after)) {
      throw new IllegalArgumentException(
          "Schedule.next must return a later time, but for " + after + " it returned " + next);
    }
    return next;
  }

  @Override
  public byte[] encode() {
    String run = running.map(due -> " running=" + due + " starts=" + starts).orElse("");
    return ("done=" + done + run).getBytes(StandardCharsets.UTF_8);
  }

  static ScheduleRecord decode(Versioned stored) {
    Matcher text = TEXT.matcher(stored.text());
    try {
      if (text.matches()) {
        return new ScheduleRecord(
            Instant.parse(text.group(1)),
            Optional.ofNullable(text.group(2)).map(Instant::parse),
            text.group(3) == null ? 0 : Integer.parseInt(text.group(3)));
      }
    } catch (DateTimeException e) {
      // Reported below, with the whole text.
    }
    throw new IllegalStateException(
        "invalid record of a schedule, delete the cell: " + Printable.line(stored.text()));
  }
}
