/**
 * Runs scheduled jobs, and lets operators see and control them.
 *
 * <p>A <i>job</i> is a task whose leader calls the user's work at the <i>due times</i> of a
 * schedule. A <i>run</i> is the work for one due time, and an <i>attempt</i> is one call of the
 * work for a run. A <i>manual run</i> is one that an operator has requested; its due time is the
 * time of the request, unless the operator has named one. A run is <i>open</i> from its first
 * attempt or its request until it succeeds or is given up. A <i>command</i> is an operator's order,
 * such as a pause. A cell is <i>foreign</i> if the application keeps its own data under that key.
 * Tenure leaves a foreign cell alone.
 *
 * <pre>
 *   in each replica:  ScheduledWork --&gt; SingleLeader or KeysLeader: waits, in each term
 *                        |                +--&gt; Runner: decides what comes next
 *                        |                       +--&gt; RunRecorder: records starts and ends
 *                        |                              +--&gt; Attempt: calls the work, and stops it
 *                        +--&gt; Recovery: outlives the terms, and restores lost cells
 *   in any client:    StoreJobs     --&gt; StoredJob: reads all that is stored about a job
 * </pre>
 *
 * <h2>The cells</h2>
 *
 * <p>The replicas share nothing but the job's election and these cells:
 *
 * <pre>
 *   key              content          written by          answers
 *   schedule:NAME    JobProgress      leader              What is done, and what has started?
 *   commands:NAME    JobCommands      operators, leader   What have operators ordered?
 *   planned:NAME     ScheduleHistory leader              Has the schedule changed?
 *   upcoming:NAME    UpcomingTimes    leader              Was a missed time ever planned?
 *   runs:NAME        RunRecord        leader              What do operators see?
 *   tenure:jobs      JobIndex         all leaders         Which jobs exist?
 * </pre>
 *
 * <p>The cell {@code schedule:} holds the job's <i>progress</i>, which alone keeps a finished run
 * from being repeated. The leader counts an attempt there before it calls the work, and marks the
 * run as done after the work has returned. Both writes are guarded by its lease, so a former leader
 * can neither start nor finish a run. A manual run is counted in {@code commands:} in the same way,
 * and leaves the progress alone.
 *
 * <p>A new leader catches up on the latest due time that was missed. It first compares its schedule
 * with {@code planned:} and {@code upcoming:}, keeps the latest missed time that both schedules
 * name, and moves the progress past all others. These facts have their own cells because earlier
 * versions of Tenure, which take turns as leader with this version, reject a progress with further
 * fields.
 *
 * <p>An operator writes a command to {@code commands:}, and then <i>wakes</i> the leader by
 * changing the payload of the leader's entry, which the leader watches. The leader also reads the
 * commands when its term begins and before every attempt, so an idle job needs no polling.
 *
 * <p>The last two cells are only for operators. If they cannot be written, the job still runs.
 *
 * <h2>Keys</h2>
 *
 * <p>A job from {@code scheduleEach} has <i>keys</i>. Each key has the first five cells under its
 * own {@code JobId}, and its own {@code Runner}, so all rules of a job hold for a key. The job
 * itself has no progress. Its {@code commands:} pause all keys, and its {@code runs:} sum them up.
 *
 * <pre>
 *   ScheduleSource --answers--&gt; KeyRoster: which keys exist, stored in the KeyIndex
 *                               KeyAgenda: which key needs steps, and which is due
 *                               KeyThreads: a thread for each attempt in progress
 *                               KeySummary: what operators see of all keys
 *   StuckKeys, FunctionWatch: the calls of the work and of the function that outlive a term
 * </pre>
 *
 * <p>An operator adds a key to the {@code ChangedKeys} between the command and the wake.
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
 *   <li>The due times that have passed are dropped. An open run is given up if one has passed.
 * </ol>
 *
 * <p>An attempt that is stuck after its time limit or a cancel is <i>abandoned</i>: the lane
 * records its failure and ends the term. A key's attempt is also abandoned if it is stuck after the
 * end of its term, and it ends only its own view of the lease. The thread of the term then takes
 * the key back and records the failure, and the stuck thread takes no further step.
 *
 * <p>This package is internal to Tenure and may change with every release.
 */
@NullMarked
package io.tenure.internal.recipe.job;

import org.jspecify.annotations.NullMarked;
