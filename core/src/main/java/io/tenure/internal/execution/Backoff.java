package io.tenure.internal.execution;

import io.tenure.spi.Scheduler;
import java.util.concurrent.TimeUnit;

/**
 * Computes exponential backoff with jitter. The pauses start at 20 ms and double up to a limit, and
 * each pause is randomly shortened by up to half.
 */
public final class Backoff {
  private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int MAX_DOUBLINGS = 8;

  private final Scheduler scheduler;
  private final long maxNanos;
  private int failures;

  public Backoff(Scheduler scheduler, long maxNanos) {
    this.scheduler = scheduler;
    this.maxNanos = Math.min(maxNanos, MAX_NANOS);
  }

  public long nextNanos() {
    long full = Math.min(FIRST_NANOS << Math.min(failures, MAX_DOUBLINGS), maxNanos);
    failures++;
    return (long) (full * (1 - scheduler.random() / 2));
  }

  public void reset() {
    failures = 0;
  }

  /**
   * Resets the backoff if the operation worked for longer than the maximum pause before it failed.
   */
  public void resetIfWorkedFor(long nanos) {
    if (nanos > maxNanos) {
      reset();
    }
  }
}
