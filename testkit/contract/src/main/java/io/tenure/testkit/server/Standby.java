package io.tenure.testkit.server;

/** What an operator does with a primary and its standby. Each method waits for its effect. */
public interface Standby {
  /** Waits until the standby has all that the primary has committed so far. */
  void awaitReplication();

  /** Makes the standby the primary. The former one is left as it is. */
  void promote();

  /** Makes the former primary a standby, unless it is one. May restart the primary. */
  void rejoin();
}
