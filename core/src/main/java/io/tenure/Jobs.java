package io.tenure;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Shows and controls the {@linkplain SingletonTask#schedule scheduled jobs} of a namespace, in
 * whichever replica they run. Get it from {@link CoordinationClient#jobs} or {@link Operator#jobs}.
 *
 * <pre>{@code
 * Jobs jobs = client.jobs();
 * Instant due = jobs.runNow("nightly-report");
 * Optional<JobRun.Outcome> outcome = jobs.awaitRun("nightly-report", due, Duration.ofMinutes(5));
 * }</pre>
 *
 * <p>Each method blocks the calling thread, and does not retry a failed request. It throws a {@link
 * BackendUnavailableException} if nothing was changed, and an {@link OutcomeUnknownException} if
 * something may have been changed. Repeating a command is safe. Thread-safe.
 *
 * <p>The job's leader acts on a command within one {@linkplain ClientBuilder#renewEvery renewal
 * interval}. If a run is in progress, the leader acts on the command when that run has ended. If
 * any candidate's version of Tenure is too old to obey commands, {@link #runNow} and {@link #pause}
 * throw an {@link IllegalStateException} that names those replicas. All commands throw an {@link
 * IllegalStateException} if there is no such job.
 */
public interface Jobs {
  /**
   * Lists the jobs, including jobs whose replicas are all down.
   *
   * @return the jobs, sorted by name
   * @throws InterruptedException if the thread is interrupted
   */
  List<JobStatus> list() throws InterruptedException;

  /**
   * Reads one job.
   *
   * @param name the job's name
   * @return empty if there is no such job
   * @throws InterruptedException if the thread is interrupted
   */
  Optional<JobStatus> status(String name) throws InterruptedException;

  /**
   * Asks the leader for an extra run, even if the job is paused. The run does not overlap another
   * run, gets up to three attempts, and does not shift the schedule. If an extra run was already
   * requested and has not finished, this method does not add another.
   *
   * @param name the job's name
   * @return the run's due time, which is the time of the request
   * @throws IllegalStateException if the job has no leader
   * @throws InterruptedException if the thread is interrupted
   */
  Instant runNow(String name) throws InterruptedException;

  /**
   * Waits until a manual run has finished.
   *
   * @param name the job's name
   * @param due the result of {@link #runNow}
   * @param timeout how long to wait. The run is not cancelled when the timeout expires
   * @return {@link JobRun.Outcome#SUCCEEDED} or {@link JobRun.Outcome#GIVEN_UP}; empty after the
   *     timeout
   * @throws IllegalStateException if the outcome is no longer known, because a later manual run has
   *     finished or the job was removed
   * @throws InterruptedException if the thread is interrupted
   */
  Optional<JobRun.Outcome> awaitRun(String name, Instant due, Duration timeout)
      throws InterruptedException;

  /**
   * Stops the job from starting scheduled runs. The pause survives restarts and failovers, and does
   * not interrupt a run in progress.
   *
   * @param name the job's name
   * @throws InterruptedException if the thread is interrupted
   */
  void pause(String name) throws InterruptedException;

  /**
   * Resumes a paused job. The runs that were due during the pause are skipped.
   *
   * @param name the job's name
   * @throws InterruptedException if the thread is interrupted
   */
  void resume(String name) throws InterruptedException;

  /**
   * Clears the stored record of which due times have already run. Use this method, for example,
   * after a leader with a wrong clock has recorded a due time in the future as done. <b>A due time
   * that has already run may then run again.</b>
   *
   * @param name the job's name
   * @throws IllegalStateException if a run is in progress
   * @throws InterruptedException if the thread is interrupted
   */
  void reset(String name) throws InterruptedException;

  /**
   * Deletes everything that is stored about a retired job.
   *
   * @param name the job's name
   * @throws IllegalStateException if a replica still schedules the job
   * @throws InterruptedException if the thread is interrupted
   */
  void remove(String name) throws InterruptedException;
}
