package io.tenure.benchmarks.locks;

import java.util.concurrent.Callable;

/**
 * A lock implementation that is compared with others.
 *
 * @param name its name in tables
 * @param connect opens a client
 */
record LockImplementation(String name, Callable<Locker> connect) {
  /**
   * The name of the baseline, a plain create and delete through the same client. No lock on the
   * store can be faster than this baseline.
   */
  static final String LIMIT = "create + delete";

  static final String TENURE = "Tenure";

  boolean isLimit() {
    return name.equals(LIMIT);
  }

  /**
   * Returns whether several threads can contend for one name, either because the lock waits or
   * because the benchmark makes the threads take turns.
   */
  boolean canWait() {
    return !name.startsWith("consul-api");
  }
}
