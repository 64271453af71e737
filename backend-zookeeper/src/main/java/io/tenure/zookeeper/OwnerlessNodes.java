package io.tenure.zookeeper;

import io.tenure.spi.ClientLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.data.Stat;

/**
 * Persistent nodes that look like entries, such as a tool's copies. They have no session, so they
 * would block their queue forever.
 *
 * <p>A list of names does not show the owner of a node, but reading the node does, and a waiter
 * reads its predecessor anyway. Known ownerless nodes are removed from later lists. Thread-safe.
 */
final class OwnerlessNodes {
  private static final ClientLog log = ClientLog.of(OwnerlessNodes.class);
  private static final int LIMIT = 10_000;

  private final Set<String> found = ConcurrentHashMap.newKeySet();
  private final Map<String, Integer> sightings = new ConcurrentHashMap<>();

  boolean contains(String path) {
    return found.contains(path);
  }

  /** Tells whether a node that was read belongs to a session, and records it if not. */
  boolean isOwned(String path, Stat stat) {
    if (stat.getEphemeralOwner() != 0) {
      return true;
    }
    if (found.size() < LIMIT && found.add(path)) {
      log.warn("ignoring {}: it looks like a queue's entry, but has no session", path);
    }
    return false;
  }

  /**
   * Counts the ownerless nodes at the front of a queue. An attempt without waiting does not read
   * its predecessor, so the first node is read here when it appears for the second time.
   *
   * @param ahead the paths of the nodes ahead, in order
   * @return how many of them to ignore
   */
  CompletableFuture<Integer> countFirst(Handle handle, List<String> ahead) {
    if (ahead.isEmpty() || !isSecondSighting(ahead.get(0))) {
      return CompletableFuture.completedFuture(0);
    }
    return count(handle, ahead, 0);
  }

  private boolean isSecondSighting(String path) {
    if (sightings.size() >= LIMIT) {
      sightings.clear();
    }
    return sightings.merge(path, 1, Integer::sum) == 2;
  }

  private CompletableFuture<Integer> count(Handle handle, List<String> ahead, int ownerless) {
    if (ownerless == ahead.size()) {
      return CompletableFuture.completedFuture(ownerless);
    }
    String path = ahead.get(ownerless);
    CompletableFuture<Optional<Stat>> read = ErrorMapper.unlessMissing(handle.stat(path, null));
    return read.thenCompose(
        stat ->
            stat.isPresent() && isOwned(path, stat.get())
                ? CompletableFuture.completedFuture(ownerless)
                : count(handle, ahead, ownerless + 1));
  }
}
