/**
 * Runs the keys of a job from {@code scheduleEach}.
 *
 * <p>Each {@link Key} has its own cells and its own runner, so all rules of a job hold for a key.
 * The job itself has no progress. Its {@code commands:} pause all keys, and its {@code runs:} sum
 * them up.
 *
 * <pre>
 *   KeysLeader: the loop in the thread of the term
 *     +--&gt; KeyRoster: which keys exist, stored in the KeyIndex
 *     +--&gt; KeyAgenda: which key needs steps, and which is due
 *     +--&gt; KeyReader: how many keys are read together
 *     +--&gt; KeyThreads: a thread for each attempt in progress
 *     +--&gt; JobPause, ChangedKeysCell: what operators have ordered
 *     +--&gt; BarredKeys, Resignation: whether the leader has to resign, and when
 *     +--&gt; KeySummary: what operators see of all keys
 * </pre>
 *
 * <p>A key's attempt is also abandoned if it is stuck after the end of its term. It ends only its
 * own view of the lease. The thread of the term takes the key back and records the failure, and
 * {@link StuckKeys} remembers the call until it returns.
 *
 * <p>A guard cannot tell that attempt from a later one with the same token. So the key is
 * <i>barred</i> for the rest of the term, and the leader resigns as soon as that interrupts
 * nothing.
 *
 * <p>This package is internal to Tenure and may change with every release.
 */
@NullMarked
package io.tenure.internal.recipe.job.keys;

import org.jspecify.annotations.NullMarked;
