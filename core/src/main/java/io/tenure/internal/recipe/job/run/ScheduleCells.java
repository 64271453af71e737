package io.tenure.internal.recipe.job.run;

import io.tenure.Schedule;
import io.tenure.Versioned;
import io.tenure.internal.recipe.job.rules.Pauses;
import io.tenure.internal.recipe.job.stored.CellKind;
import io.tenure.internal.recipe.job.stored.FixedDelay;
import io.tenure.internal.recipe.job.stored.JobProgress;
import io.tenure.internal.recipe.job.stored.KeyPresence;
import io.tenure.internal.recipe.job.stored.ScheduleHistory;
import io.tenure.internal.recipe.job.stored.UpcomingTimes;
import io.tenure.spi.ClientLog;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Keeps the cells {@code planned:} and {@code upcoming:} up to date during one term, and decides
 * what a change of the schedule does to missed times. Only the job's thread uses this class.
 */
final class ScheduleCells {
  private static final ClientLog log = ClientLog.of("io.tenure.ScheduledWork");

  private final JobScope scope;
  private final ScheduleVersions versions;
  private final JobCell cell;
  private final UpcomingCell upcoming;

  /** The schedules as they were stored, or empty until this leader has added the one in force. */
  private Optional<ScheduleHistory> known = Optional.empty();

  /** The schedule that the one in force has replaced during this term. */
  private Optional<Schedule> former = Optional.empty();

  ScheduleCells(JobScope scope, ScheduleVersions versions) {
    this.scope = scope;
    this.versions = versions;
    this.cell = scope.cell(CellKind.PLANNED);
    this.upcoming = new UpcomingCell(scope.cell(CellKind.UPCOMING));
  }

  Schedule schedule() {
    return upcoming.restrict(versions.schedule());
  }

  /**
   * Reads which due times were planned before the schedule in force appeared. Where the stored list
   * ends, that schedule continues it.
   */
  Schedule readPlanned() {
    Schedule schedule = versions.schedule();
    List<Instant> listed = upcoming.read().map(UpcomingTimes::times).orElse(List.of());
    return schedule instanceof FixedDelay
        ? schedule
        : after ->
            listed.stream()
                .filter(after::isBefore)
                .findFirst()
                .orElseGet(() -> schedule.next(after));
  }

  /** Returns whether the schedule is recorded. If it is, any following change is put into force. */
  boolean hasBegun() {
    Schedule before = schedule();
    if (known.isPresent() && versions.advance()) {
      former = Optional.of(before).filter(it -> !(it instanceof FixedDelay));
      known = Optional.empty();
    }
    return known.isPresent();
  }

  /** Returns the progress of a job or key that has none, because it is new or was reset. */
  JobProgress firstProgress(Instant now) {
    Optional<Instant> seen = scope.host().presence().map(KeyPresence::since).or(versions::appeared);
    boolean isNew = seen.isPresent() && cell.read().isEmpty();
    return JobProgress.begun(isNew ? seen.get() : now, versions.schedule());
  }

  /**
   * Records the schedule in the store. If an operator changes one of the job's cells in the
   * meantime, the write fails and {@link #hasBegun} stays false, so the caller tries again.
   */
  void begin(JobCell progress, JobProgress record, Instant now, Pauses pauses) {
    Schedule schedule = versions.schedule();
    Instant appeared = versions.appeared().orElse(now);
    String id = ScheduleHistory.id(schedule);
    Optional<UpcomingTimes> listed = upcoming.read();
    Optional<Versioned> stored = cell.read();
    Optional<ScheduleHistory> before = stored.flatMap(ScheduleHistory::decode);
    ScheduleHistory next =
        before
            .map(it -> versions.appeared().isEmpty() ? it.ledBy(id, now) : it.changedTo(id, now))
            .orElseGet(() -> ScheduleHistory.first(id, now));
    Instant done = JobProgress.later(record.latest(), pauses.skipsUpTo(now));
    List<Instant> missed = listed.map(it -> it.between(done, appeared)).orElse(List.of());
    // The id is computed from samples, so only the list may show a change.
    BooleanSupplier isChange =
        () ->
            former.isPresent()
                || before.map(next::isChangeOf).orElseGet(() -> isOfOtherSchedule(record))
                || (before.map(it -> it.latest().equals(id)).orElse(true)
                    && listed
                        .filter(it -> it.contradicts(schedule, record.latest(), appeared))
                        .isPresent());
    Change change;
    String reason = "its schedule has changed";
    if (stored.filter(it -> ScheduleHistory.wasOff(it, now)).isPresent()) {
      // The job was switched off, so missed times and any unfinished run are dropped.
      log.info("{} was switched on, so earlier times are not caught up", scope.id());
      change =
          switchOn(record, stored.flatMap(ScheduleHistory::offSince).orElseThrow(), now, pauses);
      reason = RunLog.DISABLED;
    } else if (schedule instanceof FixedDelay) {
      // A fixed delay counts from the end of the last run, whichever schedule that run had.
      change = new Change(record, missed);
    } else if (isChange.getAsBoolean()) {
      log.info("{} has a new schedule", scope.id());
      boolean isWhole = listed.filter(it -> it.last().isAfter(appeared)).isPresent();
      List<Instant> beforePause =
          listed.stream()
              .flatMap(it -> it.between(record.latest(), done).stream())
              .filter(time -> !time.isAfter(appeared) && !pauses.cover(time))
              .toList();
      change = change(record, missed, isWhole, done, appeared).alsoDropping(beforePause);
    } else {
      change = new Change(record, missed.stream().filter(time -> !names(schedule, time)).toList());
    }
    if (!change.progress().equals(record) && !progress.write(change.progress())) {
      return;
    }
    // The times are gone with that write, even if the following ones fail.
    scope.host().log().dropped(scope.id(), change.dropped(), reason);
    if (change.plan().map(upcoming::write).orElse(true)
        && (before.equals(Optional.of(next)) || cell.write(next))) {
      known = Optional.of(next);
      former = Optional.empty();
      refreshUpcoming(change.progress());
    }
  }

  /** Only a job can have progress from a version of Tenure that recorded no schedules. */
  private boolean isOfOtherSchedule(JobProgress record) {
    return scope.id().key().isEmpty() && !record.isOf(versions.schedule());
  }

  /** What a new schedule does to the job's cells, and which due times it drops. */
  private record Change(JobProgress progress, Optional<UpcomingTimes> plan, List<Instant> dropped) {
    Change(JobProgress progress, List<Instant> dropped) {
      this(progress, Optional.empty(), dropped);
    }

    Change alsoDropping(List<Instant> earlier) {
      return new Change(progress, plan, Stream.concat(earlier.stream(), dropped.stream()).toList());
    }
  }

  private Change switchOn(JobProgress record, Instant disabled, Instant now, Pauses pauses) {
    List<Instant> missed = pauses.timesOutside(readPlanned(), record, disabled);
    return new Change(JobProgress.begun(record.skippedUpTo(now).done()), missed)
        .alsoDropping(record.running().stream().toList());
  }

  /**
   * Keeps the latest missed time that both schedules name, and drops all other past times.
   *
   * @param isWhole whether {@code missed} reaches the present. If not, its last common time may be
   *     long superseded
   */
  private Change change(
      JobProgress record, List<Instant> missed, boolean isWhole, Instant done, Instant appeared) {
    Schedule schedule = versions.schedule();
    // The list may have run out, but a leader that had the former schedule can still ask that.
    Optional<Instant> owed =
        former
            .flatMap(
                it -> JobProgress.begun(done).due(schedule, appeared).filter(t -> names(it, t)))
            .or(
                () ->
                    missed.stream()
                        .filter(t -> names(schedule, t))
                        .max(Instant::compareTo)
                        .filter(t -> isWhole || JobProgress.next(schedule, t).isAfter(appeared)));
    List<Instant> dropped = missed.stream().filter(it -> !owed.equals(Optional.of(it))).toList();
    if (owed.isPresent() && record.running().isPresent()) {
      // The progress has room for one open run, so the list keeps the missed time.
      UpcomingTimes plan = UpcomingTimes.owing(owed.get(), appeared, schedule);
      return new Change(record.skippedUpTo(plan.after()), Optional.of(plan), dropped);
    }
    JobProgress next =
        owed.isPresent() ? new JobProgress(appeared, owed, 0) : record.skippedUpTo(appeared);
    return new Change(next, Optional.of(UpcomingTimes.of(schedule, next.done())), dropped);
  }

  private static boolean names(Schedule schedule, Instant time) {
    return JobProgress.next(schedule, time.minusNanos(1)).equals(time);
  }

  void refreshUpcoming(JobProgress record) {
    versions.settledUpTo(record.done());
    upcoming.refresh(versions.schedule(), record.done());
  }

  /** Returns how often shutdowns have interrupted the run for a due time. */
  int interruptions(Instant due) {
    return known.orElseThrow().interruptions(due);
  }

  void interrupted(Instant due) {
    cell.write(known.orElseThrow().interrupted(due));
  }
}
