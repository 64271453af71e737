/**
 * Runs scheduled jobs, and lets operators see and control them.
 *
 * <p>A <i>job</i> is a task whose leader calls the user's work at the <i>due times</i> of a
 * schedule. A <i>run</i> is the work for one due time, and an <i>attempt</i> is one call of the
 * work for a run. A <i>manual run</i> is one that an operator has requested; its due time is the
 * time of the request, unless the operator has named one. A run is <i>open</i> from its first
 * attempt or its request until it succeeds or is given up. A <i>command</i> is an operator's order,
 * such as a pause. The <i>progress</i> is the cell that says what is done and what has started. A
 * job from {@code scheduleEach} has <i>keys</i>, each with its own schedule and progress.
 *
 * <h2>One run</h2>
 *
 * <p>An hourly job has the progress {@code done=11:00}.
 *
 * <ol>
 *   <li>{@link ScheduledWork} enters the job's election in each replica. The winner runs a {@link
 *       SingleLeader} in the thread of its term, which calls {@code Runner.advance} in a loop.
 *   <li>The runner reads the cells. At the start of the term, {@code ScheduleChange} compares its
 *       schedule with that of the previous leader.
 *   <li>{@code Cleanup} finds nothing to give up or skip, and {@code NextStep} says to wait until
 *       12:00. The leader sleeps without any request, unless an operator wakes it.
 *   <li>At 12:00, the runner reads the progress and the commands again, and {@code NextStep} says
 *       to start. {@code ProgressWriter} stores {@code done=11:00 running=12:00 starts=1}.
 *   <li>{@code Attempt} calls the work, while the lane watches for the time limit and a cancel.
 *   <li>The work returns, so the {@code Ending} is that the run has finished. The writer stores
 *       {@code done=12:00}, and {@code StatusPublisher} tells operators. Then step 3 follows.
 * </ol>
 *
 * <p>If the work throws or the process dies, the progress of step 4 stays. This leader or the next
 * then starts the same run again, until {@code Cleanup} gives it up. The progress alone keeps a
 * finished run from being repeated. Both writes are guarded by the lease, so a former leader can
 * neither start nor finish a run. A manual run is counted in the commands in the same way.
 *
 * <p>If several due times have passed at step 4, only the latest runs, and the others are
 * <i>dropped</i>. {@code Dropped.Reason} lists all cases in which that happens, and {@code
 * RunReporter.dropped} tells the listeners and the log.
 *
 * <p>While a {@link JobCheck} of the application fails, the {@link JobGate} keeps the replica out
 * of step 1, and a leader resigns instead of starting an attempt.
 *
 * <h2>The packages</h2>
 *
 * <p>Each package uses only those below it, and has its own overview.
 *
 * <pre>
 *   (this)    the entry points, the leader of a job without keys, and Recovery after a loss of data
 *   keys      the leader of a job with keys, which has a runner for each key
 *   leader    what both leaders share, such as the calls of a function for schedules
 *   spread    the moves that let jobs settle on different replicas
 *   run       the runner, which reads cells, performs actions and calls the work
 *   rules     the decisions, as pure functions
 *   control   the operator's side, which StoreJobs offers as the API
 *   stored    the names and formats of the cells
 * </pre>
 *
 * <h2>The states</h2>
 *
 * <pre>
 *              run               pause               resume              cancel       reset
 *   IDLE       RUNNING           PAUSED              -                   -            done
 *   RUNNING    waits its turn    after the attempt   ends a pause        interrupts   refused
 *   RETRYING   RUNNING (1)       PAUSED (2)          -                   gives up     done
 *   PAUSED     RUNNING           -                   IDLE, RETRYING (3)  gives up     done
 * </pre>
 *
 * <ol>
 *   <li>The retry keeps its time. If it belongs to a manual run, the command changes nothing.
 *   <li>A scheduled run stays open. A manual run is given up, so that it blocks no new request.
 *   <li>The due times that have passed are skipped. An open run is given up if one has passed.
 * </ol>
 *
 * <p>This package is internal to Tenure and may change with every release.
 */
@NullMarked
package io.tenure.internal.recipe.job;

import org.jspecify.annotations.NullMarked;
