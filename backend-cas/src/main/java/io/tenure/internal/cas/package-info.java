/**
 * The engine that builds sessions, queues and cells from compare-and-swap. This package is not API.
 *
 * <p>The store holds <i>records</i>. Each has a key, a value and a <i>tag</i>, a random number that
 * identifies its last write. A <i>swap</i> replaces records only if they still have the expected
 * tags. The engine uses these terms:
 *
 * <ul>
 *   <li>A <i>row</i> is an entry of a queue, a cell, or the registration of a session.
 *   <li>A <i>bucket</i> is a record with the rows whose names hash to it. A <i>copy</i> is the
 *       state in which this client last saw a bucket.
 *   <li>A <i>session's record</i> is swapped by each heartbeat. A session is <i>dead</i> once its
 *       record is gone, and any client may then <i>sweep</i> its rows out of the buckets.
 *   <li>The <i>layout</i> is the record that describes the store as a whole.
 *   <li>The <i>quarantine</i> is the time for which no lock is granted after the store may have
 *       lost writes. A <i>pause</i> is one such period, as the layout records it. Its <i>stamp</i>
 *       is a number that is greater than the stamps of the pauses before it.
 *   <li>A <i>step</i> is a function that reads and changes buckets on behalf of one request, and a
 *       <i>batch</i> is the steps that share one swap. Batches of different buckets may overlap, so
 *       reads of the layout, the turn and sessions may be answered out of order.
 *   <li>A <i>request number</i> orders this client's reads and swaps of buckets. Only a request
 *       that was sent after a step was submitted can prove that a copy is current for that step.
 *   <li>A <i>turn</i> is a record with which a client that keeps losing its swaps asks the others
 *       to leave some buckets alone. A bucket <i>rests</i> while this client holds its writes back.
 *   <li>A <i>newcomer</i> is a step that joins a queue in which other sessions have entries, so the
 *       lock does not stand idle while the step waits.
 *   <li>A <i>channel</i> is the name under which a client receives the keys of changed buckets, on
 *       a store with publish and subscribe.
 * </ul>
 *
 * <p>A request takes this path:
 *
 * <ol>
 *   <li>{@code CasConnection} or {@code CasSession} turns the request into a step.
 *   <li>{@code Committer} starts a {@code Batch} with the steps that {@code Backlog} lets go. The
 *       batch applies them to the copies in {@code BucketCache}, and swaps the changed buckets in
 *       one request. After a conflict it reads them and applies the steps again, when {@code
 *       Contention} allows it.
 *   <li>If an answer depends on another client's row, {@code Peers} reads that client's session,
 *       and ends the session if it is dead.
 *   <li>{@code Watches} shows each new copy to the waiters and observers, and polls for them.
 * </ol>
 *
 * <p>{@code StoreLayout} lets steps through only when the store is set up and not in quarantine.
 * {@code Browser} answers the reads in the meantime. When another server answers, {@code
 * Switchover} decides whether the client carries on there without a pause.
 *
 * <p>All state belongs to the connection's lane unless a comment says otherwise, and nothing blocks
 * except {@code ThreadedDriver} and its {@code AddressCheck}. The simulation replaces these, the
 * clock and the timers, and runs the rest unchanged.
 */
@NullMarked
package io.tenure.internal.cas;

import org.jspecify.annotations.NullMarked;
