/**
 * Consul as a store, reached through its HTTP API with Apache's HTTP client.
 *
 * <p>{@link io.tenure.consul.ConsulBackend} is the public API. The HTTP client blocks, so requests
 * run on a few threads of the backend.
 *
 * <p>For maintainers:
 *
 * <pre>
 *   Store --&gt; Queues, QueueWatch, Cells: what needs no session
 *     +-----&gt; ConsulSession --&gt; Entries --&gt; TransactionGroups
 *                 +-----&gt; EntryWatch --&gt; Followers
 *   all of them --&gt; Agent --&gt; ErrorMapper: done, not done or unknown
 * </pre>
 *
 * <ul>
 *   <li>An entry is a key that a session holds, and that is deleted with it. Its create index is
 *       its place in the queue, and its token.
 *   <li>One transaction creates an entry and reads its queue. Some names have a second key, for
 *       clients of the first version ({@code Keys}).
 *   <li>A request that has timed out may be applied after later ones, so a withdrawal leaves a
 *       mark.
 *   <li>A watch is a blocking query, which occupies a connection ({@code ConnectionBudget}).
 * </ul>
 */
@NullMarked
package io.tenure.consul;

import org.jspecify.annotations.NullMarked;
