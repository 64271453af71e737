package io.tenure.internal.recipe.job;

import static java.util.Objects.requireNonNull;

import io.tenure.JobBuilder;
import io.tenure.LeaderLatch;
import io.tenure.Schedule;
import io.tenure.SingletonTask;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Implements the builder of a job. Each job gets its own latch, so a builder can be reused. */
record JobSettings(
    Supplier<LeaderLatch> latches,
    int attempts,
    Optional<Duration> timeLimit,
    Optional<Duration> drainTime)
    implements JobBuilder {
  private static final int MAX_ATTEMPTS = 1_000;

  static JobSettings of(Supplier<LeaderLatch> latches) {
    return new JobSettings(
        latches, JobDefinition.DEFAULT_ATTEMPTS, Optional.empty(), Optional.empty());
  }

  @Override
  public JobBuilder timeLimit(Duration limit) {
    if (requireNonNull(limit, "limit").isNegative() || limit.isZero()) {
      throw new IllegalArgumentException("a job's time limit must be positive, but is " + limit);
    }
    return new JobSettings(latches, attempts, Optional.of(limit), drainTime);
  }

  @Override
  public JobBuilder attempts(int count) {
    if (count < 1 || count > MAX_ATTEMPTS) {
      throw new IllegalArgumentException(
          "a job must have 1 to " + MAX_ATTEMPTS + " attempts, not " + count);
    }
    return new JobSettings(latches, count, timeLimit, drainTime);
  }

  @Override
  public JobBuilder drainWithin(Duration bound) {
    if (requireNonNull(bound, "bound").isNegative()) {
      throw new IllegalArgumentException("a drain time must not be negative, but is " + bound);
    }
    return new JobSettings(latches, attempts, timeLimit, Optional.of(bound));
  }

  @Override
  public SingletonTask schedule(Schedule schedule, SingletonTask.DueWork work) {
    LeaderLatch latch = latches.get();
    return ScheduledWork.start(
        drainTime.map(latch::drainWithin).orElse(latch),
        new JobDefinition(schedule, work, attempts, timeLimit));
  }
}
