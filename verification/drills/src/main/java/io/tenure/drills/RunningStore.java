package io.tenure.drills;

/** A store that was started for this run, on this machine, and ends with {@link #close()}. */
interface RunningStore extends AutoCloseable {
  /** Its URI, as for {@link Stores#connect}. */
  String uri();

  /** Its version and origin, for the user. */
  String description();

  @Override
  void close();
}
