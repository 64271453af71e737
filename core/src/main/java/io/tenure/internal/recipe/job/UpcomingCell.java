package io.tenure.internal.recipe.job;

import io.tenure.Schedule;
import io.tenure.Versioned;
import java.time.Instant;
import java.util.Optional;

/**
 * Keeps a job's stored list of {@link UpcomingTimes} up to date while this replica is the job's
 * leader. Only the job's thread uses this class.
 */
final class UpcomingCell {
  private final JobCell cell;
  private final Schedule schedule;
  private Optional<UpcomingTimes> stored = Optional.empty();

  private boolean isForeign;

  UpcomingCell(JobCell cell, Schedule schedule) {
    this.cell = cell;
    this.schedule = schedule;
  }

  Optional<UpcomingTimes> read() {
    Optional<Versioned> content = cell.read();
    stored = content.flatMap(UpcomingTimes::decode);
    isForeign = content.isPresent() && stored.isEmpty();
    return stored;
  }

  /**
   * Stores a new list of the due times after {@code done}, if the stored list is missing, does not
   * match the schedule, or is running short.
   */
  void refresh(Instant done) {
    if (isForeign || stored.filter(plan -> plan.isCurrent(schedule, done)).isPresent()) {
      return;
    }
    UpcomingTimes plan = UpcomingTimes.of(schedule, done);
    if (cell.write(plan)) {
      stored = Optional.of(plan);
    } else {
      read();
    }
  }
}
