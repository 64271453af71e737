/**
 * Locks and elections in MySQL, MariaDB, SQLite or H2. Start with {@link
 * io.tenure.jdbc.JdbcBackend}.
 *
 * <p>The package is a driver for the compare-and-swap backend. {@code JdbcDriver} turns each call
 * into one SQL statement, which it runs on {@code OwnConnections} or on a {@code PoolConnection}. A
 * {@code Dialect} holds what differs between the databases.
 */
@NullMarked
package io.tenure.jdbc;

import org.jspecify.annotations.NullMarked;
