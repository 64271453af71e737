package io.tenure;

/** Why a lease was lost. */
public enum LossReason {
  /**
   * No renewal succeeded before the client's own deadline, which is earlier than the store's
   * deadline.
   */
  EXPIRED,
  /** The store reports that the session has ended early. */
  SESSION_LOST,
  /**
   * The store lost part of its history or was replaced, so new tokens may be smaller than earlier
   * tokens. The log has details. An operator has to raise the generation; see the store's page in
   * the documentation.
   */
  STORE_REGRESSED,
  /**
   * An operator has revoked the lease, or its entry was deleted externally, directly or with its
   * session.
   */
  REVOKED,
  /** The time limit set by {@link DistributedLock#atMostFor} has passed. */
  AT_MOST_ELAPSED,
  /** The client was closed while the lease was held. */
  CLIENT_CLOSED
}
