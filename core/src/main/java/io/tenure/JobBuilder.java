package io.tenure;

import java.time.Duration;

/**
 * The settings of a job that is about to be scheduled. Get it from {@link Jobs#named}, and use the
 * same settings in all replicas.
 *
 * <pre>{@code
 * SingletonTask job = client.jobs().named("reports")
 *     .timeLimit(Duration.ofMinutes(30))
 *     .attempts(1)
 *     .schedule(Cron.schedule("0 2 * * *", zone), (lease, due) -> rebuild(due));
 * }</pre>
 *
 * <p>A builder is immutable and thread-safe, so each setting returns a new builder.
 */
public interface JobBuilder {
  /**
   * Limits how long an attempt may take, on the monotonic clock. By default there is no limit.
   *
   * <p>At the limit, the job's thread is interrupted, and the attempt counts as failed with a
   * {@link java.util.concurrent.TimeoutException}, even if the work then returns normally. If the
   * work is still running after the {@linkplain #drainWithin drain time}, the replica records the
   * failure, gives up leadership and reports {@link CoordinationEvent.TaskStuck}. Another replica
   * then goes on. <b>The stuck work overlaps that replica's runs</b>, and only a guard that checks
   * the fencing token refuses its writes.
   *
   * @param limit a positive duration
   * @return a builder with this setting
   * @throws IllegalArgumentException if the limit is zero or negative
   */
  JobBuilder timeLimit(Duration limit);

  /**
   * Sets how often a run is started before it is given up. The default is 3.
   *
   * <p>With one attempt, the work is never started twice for one due time, even after a crash. A
   * start that a shutdown interrupts then counts too, which it does not with more attempts. Only a
   * store that loses data, {@link Jobs#reset}, or a leader with an earlier version of Tenure can
   * still repeat the run. The price is that a run may stay unfinished, which {@link
   * CoordinationEvent.RunSkipped} reports.
   *
   * @param attempts 1 to 1,000
   * @return a builder with this setting
   * @throws IllegalArgumentException if the number is out of range
   */
  JobBuilder attempts(int attempts);

  /**
   * Sets the {@linkplain LeaderLatch#drainWithin drain time}, which is 10 seconds by default. A run
   * has half of that time to finish when the client closes. After a time limit or a cancel, the
   * work has the whole drain time to react to its interrupt.
   *
   * @param bound zero or more
   * @return a builder with this setting
   * @throws IllegalArgumentException if the duration is negative
   */
  JobBuilder drainWithin(Duration bound);

  /**
   * Starts the job in this replica, as {@link SingletonTask#schedule} describes. Does not block.
   *
   * @param schedule when the work is due
   * @param work the work, which runs in the job's own thread
   * @return the running job, which ends when it or the client is closed
   * @throws IllegalArgumentException if the schedule returns a time that is not later than its
   *     argument
   * @throws ClientClosedException if the client is closed
   */
  SingletonTask schedule(Schedule schedule, SingletonTask.DueWork work);
}
