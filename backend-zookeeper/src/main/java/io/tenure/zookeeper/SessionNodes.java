package io.tenure.zookeeper;

import io.tenure.spi.QueueName;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that one session has, or may have, in the store: from the request until they are
 * certainly gone. Thread-safe.
 *
 * <p>There are two locks. ZooKeeper's client locks itself to send, and may deliver answers under
 * that lock. So answers only use this object's lock, which is never held while sending; {@link
 * #turn} is.
 */
final class SessionNodes {
  /**
   * The greatest total size of the paths of a session's nodes, as the server writes them into one
   * transaction when the session ends. Since 3.5.7 it reads one of 2,097,150 bytes at most, twice
   * {@code jute.maxbuffer}, and cannot start again after a longer one (ZOOKEEPER-4306).
   */
  static final int MAX_PATH_BYTES = 2_000_000;

  private final Object turn = new Object();

  /** What the server writes for each path besides the path that the client knows. */
  private final int bytesBeforePath;

  private final Map<EntryId, Sent> entries = new HashMap<>();
  private final Map<String, String> cellsByMarker = new LinkedHashMap<>();
  private long pathBytes;
  private boolean closed;
  private boolean hasReleased;

  /** What identifies an entry of the session. */
  record EntryId(QueueName queue, String id) {
    @Override
    public String toString() {
      return queue + "/" + id;
    }
  }

  /**
   * An entry that was sent.
   *
   * @param node the path of its node, once the server has answered
   * @param asking the newest request for it
   */
  private record Sent(int size, @Nullable String node, Object asking) {}

  /**
   * Creates an empty list.
   *
   * @param chroot the part of the connect string that is in front of each path on the server
   */
  SessionNodes(String chroot) {
    this.bytesBeforePath = Integer.BYTES + utf8Length(chroot);
  }

  private static int utf8Length(String path) {
    return path.getBytes(StandardCharsets.UTF_8).length;
  }

  /** The size of a path in the transaction that ends the session. */
  private int size(String path) {
    return bytesBeforePath + utf8Length(path);
  }

  /** Refuses further requests, so that the list is complete from now on. */
  void close() {
    synchronized (turn) {
      closed = true;
    }
  }

  /**
   * Sends a request for a node that is on the list.
   *
   * @param send sends without waiting
   * @throws StoreException if the session was closed, since the node would not be removed
   */
  <T> T unlessClosed(Supplier<T> send) {
    synchronized (turn) {
      if (closed) {
        throw new StoreException(Outcome.SESSION_GONE, "the session was closed");
      }
      return send.get();
    }
  }

  /**
   * Sends the creation of an entry. A withdrawal or retry first checks whether the entry exists,
   * and it must not be created after that check.
   *
   * @param asking the request that sends it
   * @throws StoreException if that is not the newest one any more, or the session was closed
   */
  <T> T unlessOvertaken(EntryId id, Object asking, Supplier<T> send) {
    return unlessClosed(
        () -> {
          if (!isNewest(id, asking)) {
            throw new StoreException(
                Outcome.UNKNOWN, "the entry " + id + " was withdrawn or requested again meanwhile");
          }
          return send.get();
        });
  }

  synchronized boolean isNewest(EntryId id, Object asking) {
    Sent sent = entries.get(id);
    return sent != null && sent.asking() == asking;
  }

  /**
   * Puts an entry on the list.
   *
   * @param prefix the path of its node without the sequence
   * @param asking identifies the request, which supersedes earlier ones
   * @return false if it was on the list before, so that it may already exist
   * @throws StoreException if the session has too many nodes
   */
  boolean sending(EntryId id, String prefix, Object asking) {
    synchronized (turn) {
      if (overtake(id, asking)) {
        return false;
      }
      add(id, new Sent(size(prefix) + Paths.SEQUENCE_LENGTH, null, asking));
      return true;
    }
  }

  /** Supersedes all requests for an entry. */
  void withdrawing(EntryId id) {
    synchronized (turn) {
      overtake(id, new Object());
    }
  }

  private synchronized boolean overtake(EntryId id, Object asking) {
    return entries.computeIfPresent(id, (same, sent) -> new Sent(sent.size(), sent.node(), asking))
        != null;
  }

  private synchronized void add(EntryId id, Sent sent) {
    take(sent.size());
    entries.put(id, sent);
  }

  synchronized void created(EntryId id, String node) {
    entries.computeIfPresent(id, (same, sent) -> new Sent(sent.size(), node, sent.asking()));
  }

  /** The path of an entry's node, if the server has answered. */
  synchronized Optional<String> node(EntryId id) {
    return Optional.ofNullable(entries.get(id)).map(Sent::node);
  }

  synchronized void gone(EntryId id) {
    Sent sent = entries.remove(id);
    if (sent != null) {
      pathBytes -= sent.size();
      hasReleased = true;
    }
  }

  /** Whether any entry has ever left the list. */
  synchronized boolean hasReleased() {
    return hasReleased;
  }

  /** Records that a request did not create its entry; a newer one still may. */
  synchronized void notMade(EntryId id, Object asking) {
    if (isNewest(id, asking)) {
      gone(id);
    }
  }

  synchronized List<EntryId> entries() {
    return List.copyOf(entries.keySet());
  }

  /**
   * Puts ephemeral cells on the list, each under the path of the marker of this incarnation.
   *
   * @throws StoreException if the session has too much already
   */
  synchronized void sendingCells(Map<String, String> byMarker) {
    take(byMarker.entrySet().stream().mapToInt(it -> size(it.getKey(), it.getValue())).sum());
    cellsByMarker.putAll(byMarker);
  }

  private int size(String marker, String cell) {
    return size(marker) + size(cell);
  }

  synchronized void cellGone(String marker) {
    String cell = cellsByMarker.remove(marker);
    if (cell != null) {
      pathBytes -= size(marker, cell);
    }
  }

  synchronized Map<String, String> cellsByMarker() {
    return Map.copyOf(cellsByMarker);
  }

  /**
   * The markers of some cells that may have been deleted externally: those that were checked
   * longest ago, or none as long as the session has enough room.
   */
  synchronized List<String> doubtfulCells(int most) {
    if (pathBytes < MAX_PATH_BYTES / 2) {
      return List.of();
    }
    Map<String, String> oldest = new LinkedHashMap<>();
    cellsByMarker.entrySet().stream()
        .limit(most)
        .forEach(cell -> oldest.put(cell.getKey(), cell.getValue()));
    // They become the most recently checked.
    cellsByMarker.keySet().removeAll(oldest.keySet());
    cellsByMarker.putAll(oldest);
    return List.copyOf(oldest.keySet());
  }

  private void take(int size) {
    if (pathBytes + size > MAX_PATH_BYTES) {
      throw new StoreException(
          Outcome.REFUSED,
          "the paths of one session's "
              + (entries.size() + 2 * cellsByMarker.size())
              + " nodes may have "
              + MAX_PATH_BYTES
              + " bytes altogether, with the chroot, since a ZooKeeper server that ends a session"
              + " with many more cannot start again");
    }
    pathBytes += size;
  }
}
