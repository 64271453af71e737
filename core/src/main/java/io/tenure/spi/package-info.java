/**
 * What a backend implements to connect Tenure to a store.
 *
 * <p>A backend only does I/O: it neither computes deadlines nor decides who holds a lock. Its
 * methods never block and may complete their stages on any thread, including the caller's.
 *
 * <h2>Interfaces to implement</h2>
 *
 * <ul>
 *   <li>{@link io.tenure.spi.Backend} describes a store and opens connections to it.
 *   <li>{@link io.tenure.spi.StoreConnection} reads and watches queues, and reads and writes cells.
 *   <li>{@link io.tenure.spi.StoreSession} creates, renews and removes the entries of one client.
 *   <li>{@link io.tenure.spi.StoreProvider} creates a backend from a URI. Spring Boot and the CLI
 *       need it.
 * </ul>
 *
 * <p>The methods of these interfaces exchange {@link io.tenure.spi.ClientSpec}, {@link
 * io.tenure.spi.Detail}, {@link io.tenure.spi.Enqueued}, {@link io.tenure.spi.Entry}, {@link
 * io.tenure.spi.EntryListener}, {@link io.tenure.spi.EntrySpec}, {@link io.tenure.spi.Mutation},
 * {@link io.tenure.spi.QueueName}, {@link io.tenure.spi.QueueView}, {@link
 * io.tenure.spi.StoreAccess}, {@link io.tenure.spi.StoreException}, {@link io.tenure.spi.Traits}
 * and {@link io.tenure.spi.WriteOutcome}.
 *
 * <p>A test can implement {@link io.tenure.spi.Ticker} and {@link io.tenure.spi.Scheduler} to run a
 * client with a virtual clock.
 *
 * <h2>Optional helpers</h2>
 *
 * <p>No backend has to use these classes.
 *
 * <ul>
 *   <li>Settings: {@link io.tenure.spi.StoreAddress}, {@link io.tenure.spi.ServerAddresses} and
 *       {@link io.tenure.spi.PemFiles}.
 *   <li>Requests: {@link io.tenure.spi.RequestGroups} and {@link io.tenure.spi.RequestTimeouts}.
 *   <li>Entries and watches: {@link io.tenure.spi.EntryName}, {@link
 *       io.tenure.spi.EntrySubscription} and {@link io.tenure.spi.RemovedHeads}.
 *   <li>Logs and threads: {@link io.tenure.spi.ClientLog}, {@link io.tenure.spi.Printable} and
 *       {@link io.tenure.spi.DaemonThread}.
 * </ul>
 */
@NullMarked
package io.tenure.spi;

import org.jspecify.annotations.NullMarked;
