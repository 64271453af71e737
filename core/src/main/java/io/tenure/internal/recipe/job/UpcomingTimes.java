package io.tenure.internal.recipe.job;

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
 * The next due times of a job according to the latest leader's schedule. A new leader does not
 * catch up on a time that this list covers but does not contain, so a changed schedule does not run
 * for a time that was never due. The schedule's hash in {@link PlannedSchedules} cannot ensure that
 * by itself, because it is computed from samples and can miss a change.
 *
 * @param after the time from which the list is complete
 * @param times all due times after that, up to the last time in the list
 */
record UpcomingTimes(Instant after, List<Instant> times) implements JobCell.Content {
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
      time = JobProgress.next(schedule, time);
      times.add(time);
    }
    return new UpcomingTimes(after, List.copyOf(times));
  }

  /**
   * Returns the job's progress record, adjusted for a change of the schedule. The new leader's
   * schedule may have a missed due time that the previous leader did not plan, according to this
   * list. In that case, the returned record marks that time as done, so that it is not caught up.
   */
  JobProgress restrict(JobProgress record, Schedule schedule, Instant now) {
    Instant done = record.latest();
    Optional<Instant> missed = JobProgress.begun(done).due(schedule, now);
    if (missed.isEmpty() || after.isAfter(done) || !excludes(missed.get())) {
      return record;
    }
    // A missed time that is both in the previous leader's list and in the new schedule is still
    // caught up. Such a time may have passed during a failover, for example.
    Optional<Instant> owed =
        times.stream()
            .filter(time -> time.isAfter(done) && !time.isAfter(now))
            .filter(time -> JobProgress.next(schedule, time.minusNanos(1)).equals(time))
            .reduce((earlier, later) -> later);
    return record.running().isEmpty() ? new JobProgress(now, owed, 0) : record.since(now);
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

  /** Returns empty if the cell is foreign. */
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
