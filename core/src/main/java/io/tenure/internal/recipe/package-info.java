/**
 * Implements the interfaces of {@link io.tenure} that users call: locks, latches, tasks, jobs and
 * cells. Each such feature is called a recipe.
 *
 * <pre>
 *   StandardClient --&gt; QueuedLock --&gt; a LockCall for each call --------------+
 *                 --&gt; QueuedLatch --&gt; Candidacy: one term after the other --+--&gt; Contender
 *                 |       +--&gt; LatchTask: runs work in each term
 *                 |              +--&gt; ScheduledWork, ShardedTask
 *                 --&gt; StoreCells: reads and writes values, optionally guarded by a lease
 *                 --&gt; QueueElection: lets observers follow an election
 * </pre>
 *
 * <p>A recipe starts contenders and reacts to their events. It never reads the store's queue to
 * decide who holds a lock. A term is one period of leadership, from a grant to the end of that
 * lease.
 *
 * <p>This package is internal to Tenure and may change with every release.
 */
@NullMarked
package io.tenure.internal.recipe;

import org.jspecify.annotations.NullMarked;
