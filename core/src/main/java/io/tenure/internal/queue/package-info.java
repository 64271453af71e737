/**
 * The way of one contender: from its first request to the removal of its entry. Locks and elections
 * share it.
 *
 * <pre>
 *   Contender --&gt; LocalQueues: behind others of this client
 *       |
 *       +-------&gt; QueueEntry: behind others in the store (for lockAll several, in an EntryGroup)
 *       |              what has happened --&gt; EntryMachine --&gt; what to do
 *       |              who is ahead -------&gt; GrantRule ------&gt; whether it may hold
 *       |
 *       +-------&gt; HeldLease: from the grant to the release or the loss
 * </pre>
 *
 * <p>A lock is granted in {@code Contender.grant}, when its entry may hold. After a release, a
 * revocation or a time limit the {@code QueueEntry} removes itself from the store; after the loss
 * of the session that is done by closing the session. {@link io.tenure.internal.queue.Contender}
 * tells it step by step.
 *
 * <p>Internal to Tenure; it may change with every release.
 */
@NullMarked
package io.tenure.internal.queue;

import org.jspecify.annotations.NullMarked;
