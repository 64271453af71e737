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
 * <p>A command takes effect within one renewal of the leader's session, or when a run in progress
 * has ended. If any candidate's version of Tenure is too old to obey commands, {@link #runNow} and
 * {@link #pause} throw an {@link IllegalStateException} that names those replicas. All commands
 * throw an {@link IllegalStateException} if there is no such job.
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
   * run, gets up to three attempts, and does not shift the schedule. While an earlier request has
   * not finished, this method adds no second run.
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
   * @param timeout how long to wait. The run is not cancelled when this time is over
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
   * Ends a pause. The due times that have passed during the pause are not caught up.
   *
   * @param name the job's name
   * @throws InterruptedException if the thread is interrupted
   */
  void resume(String name) throws InterruptedException;

  /**
   * Forgets which due times are done, for example after a leader with a wrong clock has recorded a
   * time in the future. <b>A due time that has already run may then run again.</b>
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
