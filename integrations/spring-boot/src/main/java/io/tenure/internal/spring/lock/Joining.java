package io.tenure.internal.spring.lock;

/** How a locked method relates to the transaction of its caller. */
enum Joining {
  /** The method declares no transaction or a read-only one, and runs in that of its caller. */
  PASSIVE,

  /** The method declares a transaction that joins that of its caller. */
  WRITES,

  /** The method suspends its caller's transaction, as {@code REQUIRES_NEW} does. */
  SUSPENDS
}
