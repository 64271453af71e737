/**
 * Carries out the decisions for one job or key during one term.
 *
 * <pre>
 *   Runner: reads the cells, asks the rules, and performs their actions
 *     +--&gt; ScheduleCells: records which of the ScheduleVersions is in force
 *     +--&gt; ProgressWriter: writes the starts and ends of runs, on which all decisions rest
 *            +--&gt; Attempt: calls the work, and stops it
 *            +--&gt; StatusPublisher: stores the StatusRecord, which serves operators
 *            +--&gt; RunReporter: tells listeners and the log, and stores nothing
 * </pre>
 *
 * <p>{@link JobScope.Host} connects a runner to the job or key that it runs. A {@link JobCell}
 * repeats each request until it is answered or the lease has ended. For a key's first steps, it
 * takes its content from a {@link ReadAhead}.
 *
 * <p>An attempt that is stuck after its time limit or a cancel is <i>abandoned</i>, and its thread
 * takes no further step. For a job without keys, the lane records the failure and ends the term.
 *
 * <p>This package is internal to Tenure and may change with every release.
 */
@NullMarked
package io.tenure.internal.recipe.job.run;

import org.jspecify.annotations.NullMarked;
