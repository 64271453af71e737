package io.tenure.inmemory.model;

import io.tenure.spi.Entry;
import io.tenure.spi.StoreException;

/** The store's record of a session that waits for an entry to leave its queue. */
public interface StoredWait {
  /** Returns the session that waits. */
  StoredSession session();

  /** Returns the entry that the session waits for. */
  Entry entry();

  /** Called when the entry is revoked, or at the start of the wait if it was already revoked. */
  void entryRevoked();

  /**
   * Called when an operator asks the entry's client to wake up by writing a mark (a positive
   * number) into the entry's payload, or at the start of the wait if the payload already has a
   * mark.
   */
  void entryWoken(long mark);

  /** Called when the entry has left its queue. */
  void entryDeparted();

  /**
   * Called when the wait ends for a reason other than the entry's departure. The entry may
   * nevertheless have left earlier.
   */
  void ended(StoreException why);
}
