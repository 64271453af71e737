package io.tenure.internal.queue;

import io.tenure.LossReason;
import io.tenure.spi.StoreException;

/**
 * To whom a {@link QueueEntry} reports: its {@link Contender}, or for {@code lockAll} the {@link
 * EntryGroup} between them. Called in the lane.
 */
interface EntryOwner {
  /** Its queue allows the entry to hold. May be repeated. */
  void allowed(QueueEntry entry);

  /** Entries ahead block it; returns whether to wait for them. */
  boolean blocked();

  /** The store refuses the entry permanently. */
  void refused(StoreException e);

  /** The entry was deleted by another client, or its session has ended. */
  void lost(LossReason reason);

  /** The entry was removed from the store, or is left to the closing of its session. */
  void removed(QueueEntry entry);
}
