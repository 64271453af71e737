/**
 * PostgreSQL as a store, reached with JDBC.
 *
 * <p>{@link io.tenure.postgres.PostgresBackend} is the public API. JDBC blocks, so requests run on
 * a few threads of the backend.
 *
 * <p>Behind it are two halves. One decides when to ask, and has no query and no class of the
 * driver: {@code Store} and {@code PostgresSession} implement the SPI, {@code Changes} groups
 * enqueues and removals, {@code Requests} has the threads and connections, {@code Watches} follows
 * entries, and {@code Expiry} ends dead sessions. The other one is PostgreSQL's dialect, which a
 * backend for another database would replace: {@code Tables}, {@code Sessions}, {@code Enqueuing},
 * {@code Entries}, {@code Cells}, {@code ExpiryQueries} and {@code LeaseCheck} have the statements,
 * {@code Sql} sends them, and {@code Notifications}, {@code Failures}, {@code DatabaseAddress} and
 * {@code OwnConnections} know the driver.
 */
@NullMarked
package io.tenure.postgres;

import org.jspecify.annotations.NullMarked;
