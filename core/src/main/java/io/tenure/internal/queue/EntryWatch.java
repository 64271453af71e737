package io.tenure.internal.queue;

import io.tenure.Subscription;
import io.tenure.internal.session.SessionContext;
import io.tenure.internal.session.StoreRequests;
import io.tenure.spi.Entry;
import io.tenure.spi.EntryListener;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.function.Function;

/**
 * A watch on one entry: the client's own, or one that blocks it. Its end is reported once, and not
 * after it was closed. Belongs to the lane, except the listener's methods.
 */
final class EntryWatch implements EntryListener {
  /** Gets the events of a watch, in the lane. */
  interface Owner {
    /** A watched entry was deleted. */
    void deleted(Entry entry);

    /** That may be missed from now on. */
    void watchFailed(StoreException e);

    /** An operator has revoked the client's own entry. */
    default void revoked() {}

    /** An operator has a command for the owner of the entry. */
    default void woken() {}
  }

  private final SessionContext context;
  private final Entry entry;
  private final Owner owner;
  private Subscription watch = () -> {};
  private boolean over;

  private EntryWatch(SessionContext context, Entry entry, Owner owner) {
    this.context = context;
    this.entry = entry;
    this.owner = owner;
  }

  /** Watches an entry with the session's method for that. */
  static EntryWatch start(
      SessionContext context,
      Entry entry,
      Owner owner,
      Function<EntryListener, Subscription> begin) {
    EntryWatch started = new EntryWatch(context, entry, owner);
    try {
      started.watch = begin.apply(started);
    } catch (RuntimeException | Error e) {
      // Also errors, since a backend may be unable to start a thread.
      started.failed(
          new StoreException(
              Outcome.NOT_DONE, "the watch of " + entry + " could not be started", e));
    }
    return started;
  }

  @Override
  public void deleted() {
    end(() -> owner.deleted(entry));
  }

  @Override
  public void failed(Throwable cause) {
    end(() -> owner.watchFailed(StoreRequests.storeException(cause)));
  }

  @Override
  public void revoked() {
    report(owner::revoked);
  }

  @Override
  public void woken(long mark) {
    report(owner::woken);
  }

  private void end(Runnable event) {
    report(
        () -> {
          over = true;
          // Checks the clock: an entry of an expired session is not granted.
          context.sessions.live();
          event.run();
        });
  }

  /** Later, since a backend may report from within the call that begins or closes a watch. */
  private void report(Runnable event) {
    context.lane.execute(
        () -> {
          if (!over) {
            event.run();
          }
        });
  }

  boolean isOver() {
    return over;
  }

  void close() {
    if (!over) {
      over = true;
      watch.close();
    }
  }
}
