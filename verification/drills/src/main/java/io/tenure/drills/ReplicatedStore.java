package io.tenure.drills;

/** A store with several servers, which keeps working when its leading server is killed. */
interface ReplicatedStore extends RunningStore {
  /** Starts another store with the same setup. */
  ReplicatedStore another();

  /** Finds the leading server, and returns the action that kills it and starts the failover. */
  Runnable leaderKiller();

  /** Returns what follows the store's name in a table, if the store is measured in several ways. */
  default String variant() {
    return "";
  }
}
