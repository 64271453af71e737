/**
 * Contains the code that both kinds of leader share, for jobs with keys and for jobs without.
 *
 * <p>A {@link JobLeader} lasts for one term, and a {@link LocalJob} outlives the terms. If the
 * schedules come from a function, a {@link ScheduleSource} calls it, and wakes the leader with a
 * {@link Signal}. Until the first answer, a {@link StandstillNotice} tells operators why nothing
 * runs. A {@link FailureWatch} lets a job with a fixed schedule leave a leader that keeps failing.
 *
 * <p>This package is internal to Tenure and may change with every release.
 */
@NullMarked
package io.tenure.internal.recipe.job.leader;

import org.jspecify.annotations.NullMarked;
