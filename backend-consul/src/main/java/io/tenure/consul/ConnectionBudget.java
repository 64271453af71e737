package io.tenure.consul;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Limits the number of separate blocking queries, each of which occupies a connection.
 *
 * <p>An agent limits the connections of an address, including those of other processes, and does
 * not reveal the limit. So any failure halves the current number, and each minute after that allows
 * one more. Thread-safe.
 */
final class ConnectionBudget {
  /** How many waits may have a query of their own; further waits share their queries. */
  static final int MAX_DEDICATED_QUERIES = 32;

  private static final long INCIDENT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final int most;
  private final LongSupplier clock;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private int used;

  @GuardedBy("lock")
  private int limit;

  @GuardedBy("lock")
  private long limitedAtNanos;

  ConnectionBudget(int most, LongSupplier clock) {
    this.most = most;
    this.clock = clock;
    this.limit = most;
  }

  /** Acquires a query, if one is available; it has to be released. */
  boolean acquire() {
    lock.lock();
    try {
      boolean free = used < limit();
      used += free ? 1 : 0;
      return free;
    } finally {
      lock.unlock();
    }
  }

  void release() {
    lock.lock();
    try {
      used--;
    } finally {
      lock.unlock();
    }
  }

  /** Releases a query if more are in use than are allowed now. */
  boolean releaseIfExceeded() {
    lock.lock();
    try {
      boolean exceeded = used > limit();
      used -= exceeded ? 1 : 0;
      return exceeded;
    } finally {
      lock.unlock();
    }
  }

  /** Reduces the limit after a connection failed; simultaneous failures count once. */
  void onFailure() {
    lock.lock();
    try {
      long now = clock.getAsLong();
      if (used > 0 && (limit == most || now - limitedAtNanos >= INCIDENT_NANOS)) {
        limit = Math.min(limit(), used) / 2;
        limitedAtNanos = now;
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private int limit() {
    return limit == most
        ? most
        : (int) Math.min(most, limit + (clock.getAsLong() - limitedAtNanos) / QUIET_NANOS);
  }
}
