package io.tenure.drills;

/** A store with several servers, which keeps working when its leading server is killed. */
interface ReplicatedStore extends RunningStore {
  /** Starts another store with the same setup. */
  ReplicatedStore another();

  /** Finds the leading server, and returns the action that kills it and starts the failover. */
  Runnable leaderKiller();

  /**
   * Returns a suffix for the store's name in the table of results, which tells apart several setups
   * of the same store. It is empty by default.
   */
  default String variant() {
    return "";
  }
}
