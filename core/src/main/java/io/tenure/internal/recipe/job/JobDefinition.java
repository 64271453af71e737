package io.tenure.internal.recipe.job;

import static java.util.Objects.requireNonNull;

import io.tenure.Schedule;
import io.tenure.SingletonTask;
import java.time.Duration;
import java.util.Optional;

/** What the application has said about a job. */
record JobDefinition(
    Schedule schedule, SingletonTask.DueWork work, int attempts, Optional<Duration> timeLimit) {
  static final int DEFAULT_ATTEMPTS = 3;

  JobDefinition {
    requireNonNull(schedule, "schedule");
    requireNonNull(work, "work");
  }
}
