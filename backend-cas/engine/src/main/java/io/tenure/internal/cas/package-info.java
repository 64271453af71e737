/**
 * The engine that builds sessions, queues and cells from compare-and-swap. This package is not API.
 *
 * <p>Each name is hashed into a {@code Bucket}, which is one record of the store. A request takes
 * this path:
 *
 * <ol>
 *   <li>{@code CasConnection} or {@code CasSession} turns the request into a step, which is a
 *       function that reads and changes buckets through a {@code Change}.
 *   <li>{@code Committer} applies all waiting steps to the copies in {@code BucketCache}, and swaps
 *       the changed buckets in one request. After a conflict it reads them and applies the steps
 *       again.
 *   <li>If an answer depends on another client's row, {@code Peers} reads that client's session,
 *       and ends the session if it is dead.
 *   <li>{@code Watches} shows each new copy to the waiters and observers, and polls for them.
 * </ol>
 *
 * <p>{@code StoreLayout} lets requests through only when the store is set up and not in quarantine.
 *
 * <p>All state belongs to the {@code Lane} of its {@code Context}, and nothing blocks except {@code
 * ThreadedDriver}. The simulation replaces that class, the clock and the timers, and runs the rest
 * unchanged.
 */
@NullMarked
package io.tenure.internal.cas;

import org.jspecify.annotations.NullMarked;
