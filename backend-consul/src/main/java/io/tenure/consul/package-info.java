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
 *   <li>An entry is a key that a session holds. Consul deletes the key when the session ends. The
 *       key's create index is both the entry's position in the queue and its fencing token.
 *   <li>One transaction creates an entry and reads its queue. Some names have a second key ({@code
 *       Keys}).
 *   <li>A request that has timed out may be applied after later requests, so a withdrawal leaves a
 *       marker key that blocks a late enqueue.
 *   <li>A watch is a blocking query, which occupies a connection ({@code ConnectionBudget}).
 * </ul>
 */
@NullMarked
package io.tenure.consul;

import org.jspecify.annotations.NullMarked;
