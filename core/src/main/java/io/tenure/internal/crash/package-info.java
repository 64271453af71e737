/**
 * Removes the entries of crashed processes at once, so that their successors need not wait for the
 * TTL.
 *
 * <pre>
 *   CrashWatcher --polls--&gt; the CrashSockets of the other clients in the crash directory
 *        |
 *        +-- a socket refuses connections --&gt; CrashSweep removes its owner's entries
 * </pre>
 *
 * <p>A client's <i>tag</i> is a random number with which the name of its socket and the ids of all
 * its entries begin. The <i>seal</i> is the rest of the socket's name: a hash that ties the name to
 * one inode of one running {@code Kernel}, and to a namespace and one of the {@code StoreNames}.
 *
 * <p>This package is internal to Tenure and may change with every release.
 */
@NullMarked
package io.tenure.internal.crash;

import org.jspecify.annotations.NullMarked;
