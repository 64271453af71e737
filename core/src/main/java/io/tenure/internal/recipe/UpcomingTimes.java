package io.tenure.internal.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenure.Schedule;
import io.tenure.Versioned;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The next due times that the latest leader has planned. A new leader catches up only on these
 * times, so a changed schedule never runs for a time that was not due. The id in {@link
 * ScheduleChanges} cannot ensure that, because it only samples the schedule.
 *
 * @param after the time from which the list is complete
 * @param times all due times after that, up to the last time in the list
 */
record UpcomingTimes(Instant after, List<Instant> times) implements ScheduleCell.Content {
  private static final int COUNT = 16;

  /**
   * Matches the text of the cell. It ignores any further fields at the end, which later versions of
   * Tenure may add.
   */
  private static final Pattern TEXT = Pattern.compile("after=(\\S+) due=(\\S+)(?: .*)?");

  /**
   * Lists a schedule's next due times. The list ends with {@link Instant#MAX} if the schedule ends.
   */
  static UpcomingTimes of(Schedule schedule, Instant after) {
    List<Instant> times = new ArrayList<>();
    for (Instant time = after; times.size() < COUNT && !time.equals(Instant.MAX); ) {
      time = ScheduleRecord.next(schedule, time);
      times.add(time);
    }
    return new UpcomingTimes(after, List.copyOf(times));
  }

  /**
   * Returns the job's progress, changed so that a missed due time of the given schedule is not
   * caught up if this list of planned times shows that it was never due.
   */
  ScheduleRecord restrict(ScheduleRecord record, Schedule schedule, Instant now) {
    Instant done = record.latest();
    Optional<Instant> missed = ScheduleRecord.begun(done).due(schedule, now);
    if (missed.isEmpty() || after.isAfter(done) || !excludes(missed.get())) {
      return record;
    }
    // A missed time that is both in the previous leader's list and in the new schedule is still
    // caught up. Such a time may have passed during a failover, for example.
    Optional<Instant> owed =
        times.stream()
            .filter(time -> time.isAfter(done) && !time.isAfter(now))
            .filter(time -> ScheduleRecord.next(schedule, time.minusNanos(1)).equals(time))
            .reduce((earlier, later) -> later);
    return record.running().isEmpty() ? new ScheduleRecord(now, owed, 0) : record.since(now);
  }

  private boolean excludes(Instant time) {
    return time.isBefore(times.get(times.size() - 1)) && !times.contains(time);
  }

  /**
   * Returns whether this plan matches the schedule and still has enough due times after {@code
   * done}.
   */
  boolean isCurrent(Schedule schedule, Instant done) {
    long left = times.stream().filter(done::isBefore).count();
    return !after.isAfter(done)
        && (left > COUNT / 2 || times.contains(Instant.MAX))
        && equals(of(schedule, after));
  }

  @Override
  public byte[] encode() {
    String due = times.stream().map(Instant::toString).collect(Collectors.joining(","));
    return ("after=" + after + " due=" + due).getBytes(UTF_8);
  }

  /** Returns empty if the cell has other content, which then belongs to the application. */
  static Optional<UpcomingTimes> decode(Versioned stored) {
    Matcher text = TEXT.matcher(stored.text());
    try {
      return text.matches()
          ? Optional.of(
              new UpcomingTimes(
                  Instant.parse(text.group(1)),
                  Stream.of(text.group(2).split(",", -1)).map(Instant::parse).toList()))
          : Optional.empty();
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }
}
