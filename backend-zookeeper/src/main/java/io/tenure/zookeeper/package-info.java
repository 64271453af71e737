/**
 * Apache ZooKeeper as a store, reached through Curator.
 *
 * <p>{@link io.tenure.zookeeper.ZooKeeperBackend} is the public API. Curator connects,
 * authenticates and reports the state of the connection. Requests use ZooKeeper's own client on one
 * fixed session, since a request that is retried in another session has a different meaning.
 *
 * <p>For maintainers:
 *
 * <pre>
 *   Store --&gt; Queues, QueueWatch, Cells: what needs no session
 *     +-----&gt; ZooKeeperSession --&gt; Entries --&gt; TransactionGroups
 *                 +-----&gt; EntryWatches
 *   all of them --&gt; Handle --&gt; ErrorMapper: done, not done or unknown
 * </pre>
 *
 * <ul>
 *   <li>An entry is an ephemeral sequential node ({@code Paths}). Its sequence number is its
 *       position in the queue, and the id of the transaction that created it is its fencing token.
 *   <li>A creation is not idempotent, so a retry first looks for the entry's id in the queue.
 *   <li>The requests of a session are applied in order, so a withdrawal cannot be overtaken by its
 *       enqueue and needs no marker.
 *   <li>ZooKeeper's session may outlive Tenure's session. In that case the nodes have to be deleted
 *       ({@code SessionNodes}, {@code NodeCleanup}).
 *   <li>An answer from a follower does not prove that the leader keeps the session ({@code Proof}).
 * </ul>
 */
@NullMarked
package io.tenure.zookeeper;

import org.jspecify.annotations.NullMarked;
