package io.tenure.spi;

/**
 * Gets the end of a watch on one entry.
 *
 * <p>Called on any threads, also from within the call that begins the watch. Must not block, and
 * ignores what arrives after the end.
 */
public interface EntryListener {
  /** The watch has ended: the entry is gone from its queue, for any reason. */
  void deleted();

  /**
   * The watch has ended, and the deletion may be missed: the core then reads the queue.
   *
   * @param cause the reason, usually a {@link StoreException}
   */
  void failed(Throwable cause);

  /**
   * An operator has revoked the entry, which still exists: its payload has the mark of {@link
   * EntrySpec#revoke}.
   */
  default void revoked() {}

  /**
   * An operator has a command for the entry's client: the payload has a {@linkplain EntrySpec#wake
   * mark}. A backend may report the same mark repeatedly. If a backend never calls this, a job sees
   * the command only before its next run.
   *
   * @param mark the result of {@link EntrySpec#wakeMark}, which is not 0
   */
  default void woken(long mark) {}
}
