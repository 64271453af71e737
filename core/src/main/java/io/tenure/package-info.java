/**
 * The public API: client, locks, leases, latches, elections and versioned cells.
 *
 * <p>Start with {@link io.tenure.CoordinationClient}. No lease gives unconditional mutual
 * exclusion, because a process may be paused between {@link io.tenure.Lease#isHeld()} and the next
 * write. Protect resources with the lease's {@link io.tenure.FencingToken}; see {@code
 * io.tenure.fencing}.
 *
 * <p>The documentation of this package uses these terms:
 *
 * <ul>
 *   <li>The <em>store</em> is the system that clients coordinate through, such as etcd or
 *       PostgreSQL.
 *   <li>A <em>session</em> tells the store that a client is alive. The session ends if the client
 *       does not renew it within its time to live (TTL).
 *   <li>An <em>entry</em> is a client's place in the queue of a lock or an election. The entry is
 *       deleted when its session ends.
 *   <li>A <em>term</em> is one period of leadership, with its own lease and token.
 *   <li>A <em>cell</em> is a small versioned value in the store; see {@link io.tenure.Cells}.
 * </ul>
 */
@NullMarked
package io.tenure;

import org.jspecify.annotations.NullMarked;
