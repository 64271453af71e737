package io.tenure.inmemory.model;

import io.tenure.spi.Entry;
import io.tenure.spi.StoreException;

/** A wait for an entry's departure, as the store knows it. */
public interface StoredWait {
  /** The session that waits. */
  StoredSession session();

  /** The entry that it waits for. */
  Entry entry();

  /** Called when the entry is revoked, or was before. */
  void entryRevoked();

  /** Called when an operator has marked the entry, or had marked it before. */
  void entryWoken(long mark);

  /** Called when the entry has departed. */
  void entryDeparted();

  /** Called when the wait ends without a departure. The entry may have departed before. */
  void ended(StoreException why);
}
