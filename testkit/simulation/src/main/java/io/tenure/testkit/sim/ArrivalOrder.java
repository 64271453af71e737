package io.tenure.testkit.sim;

import io.tenure.FencingToken;
import io.tenure.inmemory.model.StoredEntry;
import io.tenure.spi.QueueName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that callers of a lock and candidates of an election are served in the order of their
 * arrival.
 *
 * <p>"One holder" already covers grants while an older entry exists. This class adds two checks:
 * callers of one process are served in order, and a waiter keeps its entry, and so its place, for
 * as long as it waits.
 */
final class ArrivalOrder {
  private static final long REPORT_NANOS = 1_000_000_000L;

  private record Place(Replica owner, QueueName queue) {}

  /** The calls of one process for one queue. */
  private static final class Line {
    final List<Call> waiting = new ArrayList<>();

    /** Entries that their own process has removed, and when. */
    final Map<EntryKey, Long> removed = new LinkedHashMap<>();

    int gaveUp;
    long externalDeletionNanos = -1;
  }

  /** One call or candidacy, until it is granted a lease or gives up. */
  final class Call {
    private final Replica owner;
    private final Line line;
    private final long begunNanos = world.eventLoop().nowNanos();
    private final List<FencingToken> overtakers = new ArrayList<>();

    private Call(Replica owner, Line line) {
      this.owner = owner;
      this.line = line;
      line.waiting.add(this);
    }

    void granted(FencingToken token) {
      int place = line.waiting.indexOf(this);
      line.waiting.remove(place);
      // An earlier grant may be reported later: only the tokens show the order.
      line.waiting.subList(0, place).forEach(earlier -> earlier.overtakers.add(token));
      if (place > 0 || !line.waiting.isEmpty()) {
        world.count("grants in a local queue");
      }
      world.require(
          "callers of one process are served in order",
          overtakers.stream().allMatch(it -> isInOrder(token, it)) || mayHaveEnteredAgain(),
          () -> owner.name() + " got " + token + " after " + overtakers + " for later calls");
    }

    /**
     * Calls for shared leases do not wait for each other in their client, so their requests may be
     * reordered.
     */
    private static boolean isInOrder(FencingToken token, FencingToken later) {
      return token.value() < later.value() || (token.isShared() && later.isShared());
    }

    /**
     * A process that was paused while it read the clock may have enqueued late, or found its lease
     * expired; and an entry may be deleted externally between the grant and the return.
     */
    private boolean mayHaveEnteredAgain() {
      return owner.pausedUntilNanos() >= begunNanos || line.externalDeletionNanos >= begunNanos;
    }

    /** Ends the call without a lease, unless it has ended. */
    void over() {
      if (line.waiting.remove(this)) {
        line.gaveUp++;
      }
    }
  }

  private final World world;
  private final Map<Place, Line> lines = new HashMap<>();
  private final Set<EntryKey> deletedExternally = new HashSet<>();

  /** The sessions, queues and ids of these entries. */
  private final Set<String> deletedIds = new HashSet<>();

  ArrivalOrder(World world) {
    this.world = world;
  }

  Call begin(Replica owner, QueueName queue) {
    return new Call(owner, lines.computeIfAbsent(new Place(owner, queue), place -> new Line()));
  }

  /** Another client has deleted an entry. */
  void deletedExternally(StoredEntry entry) {
    deletedExternally.add(new EntryKey(entry.queue(), entry.revision()));
    deletedIds.add(idInSession(entry));
    Line line = lines.get(new Place(SimulatedStore.owner(entry.session()), entry.queue()));
    if (line != null) {
      line.externalDeletionNanos = world.eventLoop().nowNanos();
    }
  }

  private static String idInSession(StoredEntry entry) {
    return entry.session().id() + "/" + entry.queue() + "/" + entry.id();
  }

  /**
   * An enqueue that was never answered has created a deleted entry again. Its client withdraws it,
   * and waits with another one.
   */
  private boolean isLateCopy(StoredEntry entry) {
    return deletedIds.contains(idInSession(entry))
        && entry.session().hasWithdrawn(entry.queue(), entry.id());
  }

  /** An entry was deleted; if its session is open, its own client removed it. */
  void departed(StoredEntry entry) {
    Line line = lines.get(new Place(SimulatedStore.owner(entry.session()), entry.queue()));
    EntryKey key = new EntryKey(entry.queue(), entry.revision());
    if (line != null
        && entry.session().isOpen()
        && !deletedExternally.contains(key)
        && !isLateCopy(entry)) {
      line.removed.putIfAbsent(key, world.eventLoop().nowNanos());
    }
  }

  /** Without faults, no more waiters may be removed from a queue than have given up. */
  void requirePlacesKept() {
    lines.forEach((place, line) -> requirePlacesKept(place.owner(), line));
  }

  private void requirePlacesKept(Replica owner, Line line) {
    if (owner.isDead()) {
      return;
    }
    long latestNanos = world.eventLoop().nowNanos() - REPORT_NANOS;
    List<EntryKey> neverGranted =
        line.removed.entrySet().stream()
            .filter(removed -> removed.getValue() < latestNanos)
            .map(Map.Entry::getKey)
            .filter(key -> !world.leaseChecks().reports().isAcquired(key))
            .toList();
    // Waiters in a process that ends have given up too.
    int gaveUp = line.gaveUp + (owner.isEnding() ? line.waiting.size() : 0);
    world.require(
        "a waiter keeps its place",
        neverGranted.size() <= gaveUp,
        () ->
            owner.name()
                + " has removed waiting entries "
                + neverGranted
                + ", but only "
                + gaveUp
                + " have given up");
  }
}
