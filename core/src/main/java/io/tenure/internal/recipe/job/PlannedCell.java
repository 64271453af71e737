package io.tenure.internal.recipe.job;

import io.tenure.Schedule;
import io.tenure.Versioned;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.recipe.task.TaskTerm;
import io.tenure.spi.ClientLog;
import java.time.Instant;
import java.util.Optional;

/**
 * Keeps the cells {@code planned:} and {@code upcoming:} up to date during one term. Only the job's
 * thread uses this class.
 */
final class PlannedCell {
  private static final ClientLog log = ClientLog.of("io.tenure.ScheduledWork");

  private final String name;
  private final Schedule schedule;
  private final JobCell cell;
  private final UpcomingCell upcoming;

  /** The schedules as they were stored, or empty until this leader has added its own. */
  private Optional<PlannedSchedules> known = Optional.empty();

  PlannedCell(QueueContext context, TaskTerm term, Schedule schedule) {
    this.name = term.lease.name();
    this.schedule = schedule;
    this.cell = new JobCell(context, term, JobCell.PLANNED);
    this.upcoming = new UpcomingCell(new JobCell(context, term, JobCell.UPCOMING), schedule);
  }

  boolean hasBegun() {
    return known.isPresent();
  }

  /**
   * Records this leader's schedule in the store. If the schedule differs from the previous leader's
   * schedule, due times before now are not caught up. If an operator changes one of the job's cells
   * in the meantime, the write fails and {@link #hasBegun} stays false, so the caller tries again.
   */
  void begin(JobCell progress, JobProgress record, Instant now) {
    String id = PlannedSchedules.id(schedule);
    Optional<UpcomingTimes> planned = upcoming.read();
    Optional<Versioned> stored = cell.read();
    Optional<PlannedSchedules> before = stored.flatMap(PlannedSchedules::decode);
    PlannedSchedules next =
        before.map(it -> it.ledBy(id, now)).orElseGet(() -> PlannedSchedules.first(id, now));
    JobProgress follows = record;
    if (stored.filter(it -> PlannedSchedules.wasOff(it, now)).isPresent()) {
      // The job was switched off, so missed times and any unfinished run are dropped.
      follows = JobProgress.begun(record.since(now).done());
    } else if (hasFixedTimes()) {
      if (before.map(next::isChangeOf).orElseGet(() -> !record.isOf(schedule))) {
        follows = record.since(now);
      } else if (planned.isPresent() && before.map(it -> it.latest().equals(id)).orElse(true)) {
        follows = planned.get().restrict(record, schedule, now);
      }
    }
    if (!follows.equals(record)) {
      log.info(
          "job '{}' has a new schedule or was switched on, so earlier times are not caught up",
          name);
    }
    if ((follows.equals(record) || progress.write(follows))
        && (before.equals(Optional.of(next)) || cell.write(next))) {
      known = Optional.of(next);
    }
  }

  /** A fixed delay counts from the end of the last run, whichever schedule that run had. */
  private boolean hasFixedTimes() {
    return !(schedule instanceof FixedDelay);
  }

  void refreshUpcoming(Instant done) {
    if (hasFixedTimes()) {
      upcoming.refresh(done);
    }
  }

  /** Returns how often shutdowns have interrupted the run for a due time. */
  int interruptions(Instant due) {
    return known.orElseThrow().interruptions(due);
  }

  void interrupted(Instant due) {
    cell.write(known.orElseThrow().interrupted(due));
  }
}
