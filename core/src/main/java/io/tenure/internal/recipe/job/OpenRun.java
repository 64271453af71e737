package io.tenure.internal.recipe.job;

import io.tenure.JobRun;
import java.time.Instant;

/**
 * Identifies a scheduled or manual run that is open.
 *
 * @param starts how many of its attempts count so far
 */
record OpenRun(Instant due, int starts, boolean manual) {
  OpenRun withStarts(int count) {
    return new OpenRun(due, count, manual);
  }

  boolean is(JobRun attempt) {
    return attempt.due().equals(due) && attempt.manual() == manual;
  }

  @Override
  public String toString() {
    return (manual ? "the manual run for " : "the run for ") + due;
  }
}
