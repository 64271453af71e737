/**
 * Creates the backend, from {@code tenure.store} or from the application's database or Redis, and
 * gives the guards access to that database's transactions.
 */
@NullMarked
package io.tenure.internal.spring.store;

import org.jspecify.annotations.NullMarked;
