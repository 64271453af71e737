package io.tenure.postgres;

import io.tenure.Subscription;
import io.tenure.spi.Entry;
import io.tenure.spi.EntryListener;
import io.tenure.spi.EntrySpec;
import java.util.Set;

/** A watch on one entry. Its state changes on the thread of {@link Watches} only. */
final class EntryWatch implements Subscription {
  final long session;
  final Entry entry;
  final boolean own;
  private final EntryListener listener;
  private final Set<EntryWatch> all;
  private boolean revoked;

  EntryWatch(long session, Entry entry, boolean own, EntryListener listener, Set<EntryWatch> all) {
    this.session = session;
    this.entry = entry;
    this.own = own;
    this.listener = listener;
    this.all = all;
  }

  /** The notification of its departure or change. */
  String news() {
    return entry.revision() + " " + entry.queue().path();
  }

  /** Takes the session's state, whether the entry exists, and the payload of an own one. */
  void seen(Row row) {
    if (!row.has(0) || !row.flag(0)) {
      end(() -> listener.failed(Sessions.ended(session, row.has(0))));
    } else if (!row.flag(1)) {
      end(listener::deleted);
    } else if (own && !revoked && EntrySpec.isRevoked(row.bytes(2))) {
      revoked = true;
      listener.revoked();
    }
  }

  private void end(Runnable report) {
    if (all.remove(this)) {
      report.run();
    }
  }

  @Override
  public void close() {
    all.remove(this);
  }
}
