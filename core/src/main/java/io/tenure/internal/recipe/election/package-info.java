/**
 * Implements leader election.
 *
 * <pre>
 *   QueuedLatch --&gt; Candidacy --&gt; one Contender for each term
 *       |               +--&gt; Fitness: lets a fitter candidate overtake
 *       +--&gt; TermListeners --&gt; ListenerAdapter: calls a user's listener
 *       +--&gt; OtherWork: the shards for which a latch stands in
 *       +--&gt; LeadershipFutures, StandingReader: answer callers
 *
 *   QueueElection: observes an election without being a candidate
 * </pre>
 *
 * <p>A <i>term</i> is one period of leadership, from a grant to the end of that lease. A latch that
 * <i>resigns</i> ends its term in an orderly way. The resignation begins with the <i>drain</i>, a
 * limited time in which the listeners stop their work while the lease is still held.
 *
 * <p>Any thread may call the methods of the public API. All other code runs on the lane, unless its
 * comment names another thread.
 */
@NullMarked
package io.tenure.internal.recipe.election;

import org.jspecify.annotations.NullMarked;
