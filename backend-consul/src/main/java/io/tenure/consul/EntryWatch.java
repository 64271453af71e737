package io.tenure.consul;

import io.tenure.spi.Entry;
import io.tenure.spi.EntryListener;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.EntrySubscription;
import io.tenure.spi.StoreException;
import java.util.Optional;
import java.util.Set;

/**
 * A watch on one entry until it is gone: its key was deleted, created again, or is no longer held
 * by a session.
 */
final class EntryWatch extends EntrySubscription implements Follower {
  private final Keys keys;
  private final Entry entry;
  private final Set<EntryWatch> running;

  /**
   * Prepares a watch.
   *
   * @param running the session's watches, from which this one removes itself at its end
   */
  EntryWatch(Keys keys, Entry entry, EntryListener listener, Set<EntryWatch> running) {
    super(listener);
    this.keys = keys;
    this.entry = entry;
    this.running = running;
  }

  @Override
  public KeyRange range() {
    return new KeyRange(keys.entry(entry), KeyRange.Scope.KEY);
  }

  /** With values, since names alone do not show that a key was created again. */
  @Override
  public KeyRange sharedRange() {
    return new KeyRange(Keys.parent(Keys.directory(keys.entry(entry))), KeyRange.Scope.TREE)
        .withoutEscapes();
  }

  @Override
  public boolean isAffectedBy(Snapshot shared) {
    Optional<Pair> found = shared.find(keys, entry);
    return found.isEmpty() || (hasRevocation(found) && !isRevoked());
  }

  @Override
  public boolean see(Snapshot now) {
    Optional<Pair> found = now.find(keys, entry);
    if (found.isEmpty()) {
      deleted();
    } else if (hasRevocation(found)) {
      revoked();
    }
    return found.isPresent();
  }

  private static boolean hasRevocation(Optional<Pair> found) {
    return found.filter(pair -> EntrySpec.isRevoked(pair.bytes())).isPresent();
  }

  @Override
  public void fail(StoreException e) {
    failed(e);
  }

  /** The query continues until the servers answer it; see {@link Feed}. */
  @Override
  protected void unregister() {
    running.remove(this);
  }
}
