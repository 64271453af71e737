package io.tenure;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * One finished attempt of a scheduled job. An attempt whose process died leaves no record. All
 * times come from the clock of the replica that ran the attempt.
 *
 * @param due the due time; for a manual run, the time of the request
 * @param started when the attempt began
 * @param duration how long the attempt took
 * @param replica the candidate id of the client that ran it
 * @param attempt the attempt's number, counted from 1. An attempt that a shutdown interrupted does
 *     not count
 * @param manual whether an operator has requested the run
 * @param outcome how it ended
 * @param error the class name of the exception, if the work threw. The message is not stored,
 *     because it may contain secrets
 */
public record JobRun(
    Instant due,
    Instant started,
    Duration duration,
    String replica,
    int attempt,
    boolean manual,
    Outcome outcome,
    Optional<String> error) {
  /** How an attempt ended. */
  public enum Outcome {
    /** The work returned normally. */
    SUCCEEDED,
    /** The work threw an exception. The run starts again, unless this was its third attempt. */
    FAILED,
    /**
     * The replica's term of leadership ended while the work was running. The next leader starts the
     * run again.
     */
    INTERRUPTED,
    /**
     * The run was started three times and never completed successfully, so it is not started again.
     */
    GIVEN_UP
  }
}
