/**
 * PostgreSQL as a store, reached with JDBC.
 *
 * <p>{@link io.tenure.postgres.PostgresBackend} is the public API. JDBC blocks, so requests run on
 * a few threads of the backend.
 *
 * <p>{@code Store} and {@code PostgresSession} implement the SPI, and {@code OwnSessions} opens and
 * ends the sessions. The other classes form four groups:
 *
 * <ul>
 *   <li><b>Connections.</b> {@code Requests} has the threads, {@code AbandonedBackends} limits
 *       their connections, and {@code PoolDiagnosis} finds out why a pool provides no connection.
 *       {@code KeeperSharing} keeps requests going while a pool is exhausted.
 *   <li><b>Statements.</b> {@code Sql} sends the statements of {@code Sessions}, {@code Enqueuing},
 *       {@code Entries}, {@code Cells} and {@code Look}. {@code SchemaChoice} and {@code Tables}
 *       find or create the tables. {@code LeaseCheck} runs in the user's transaction.
 *   <li><b>Restarts and failovers.</b> {@code History} notices them. {@code Renewals} lets a
 *       session continue if the server has all its {@code RecentWrites}. {@code Admission} holds
 *       new entries back on a new {@code Timeline}. {@code AddressCheck} and {@code
 *       ReadOnlyDefault} make a client leave a database that has been replaced.
 *   <li><b>Other clients.</b> {@code Watches} follows their entries, {@code Expiry} ends their dead
 *       sessions when {@code Sweeper} asks for it, and {@code Blockers} terminates the transactions
 *       that they left behind.
 * </ul>
 */
@NullMarked
package io.tenure.postgres;

import org.jspecify.annotations.NullMarked;
