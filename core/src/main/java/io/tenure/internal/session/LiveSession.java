package io.tenure.internal.session;

import io.tenure.CoordinationEvent;
import io.tenure.LossReason;
import io.tenure.internal.concurrent.Backoff;
import io.tenure.internal.concurrent.FullHeap;
import io.tenure.internal.session.SessionKeeper.SessionCloser;
import io.tenure.internal.warning.Causes;
import io.tenure.spi.QueueName;
import io.tenure.spi.Scheduler;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An open session, with its deadline and its entries. Any thread may read the final and volatile
 * fields, but only the lane may use the other fields.
 */
public final class LiveSession {
  public final StoreSession store;
  public final LeaseDeadline deadline;
  public final int generation;
  public final ReleasedEntries released = new ReleasedEntries();
  private final SessionEntries entries;
  private final int earlierHeapErrors = FullHeap.errors();
  private volatile long lastRenewalSentNanos;
  private volatile boolean suspect;

  /** Stops the {@link SessionRenewal} when it is cancelled. */
  Scheduler.Cancellable renewal = () -> {};

  /**
   * Wraps a session that was just opened.
   *
   * @param uniqueId 32 hexadecimal digits that no other session has, in any client
   */
  public LiveSession(
      StoreSession store,
      LeaseDeadline deadline,
      int generation,
      long openedAtNanos,
      String uniqueId) {
    this.store = store;
    this.deadline = deadline;
    this.generation = generation;
    this.entries = new SessionEntries(uniqueId);
    this.lastRenewalSentNanos = openedAtNanos;
  }

  public SessionEntries entries() {
    return entries;
  }

  void renewed(long sentAtNanos) {
    lastRenewalSentNanos = sentAtNanos;
    suspect = false;
  }

  boolean hasMetFullHeap() {
    return FullHeap.errors() != earlierHeapErrors;
  }

  void suspect() {
    suspect = true;
  }

  public boolean isSuspect() {
    return suspect;
  }

  /** Returns when the latest request that extended the session was sent. */
  public long lastRenewalSentNanos() {
    return lastRenewalSentNanos;
  }

  @Override
  public String toString() {
    return store.id();
  }

  /**
   * Sends the heartbeats of one session, and notices when its deadline passes. Only the lane may
   * use this class.
   *
   * <p>The clock is read before each heartbeat is sent, and only an answer moves the deadline.
   */
  static final class SessionRenewal {
    private final SessionContext context;
    private final LiveSession session;
    private final long everyNanos;
    private final StoreRequests requests;
    private final Backoff backoff;
    private Scheduler.Cancellable nextHeartbeat = () -> {};
    private Scheduler.Cancellable deadlineTimer = () -> {};

    private SessionRenewal(SessionContext context, LiveSession session, Duration every) {
      this.context = context;
      this.session = session;
      this.everyNanos = every.toNanos();
      // A heartbeat times out when the next heartbeat is due. An answer that arrives after this
      // timeout can still extend the session's deadline.
      this.requests = new StoreRequests(context, everyNanos);
      this.backoff = context.backoff();
    }

    /** Starts renewing a session that was just opened. Cancelling the result stops the renewal. */
    static Scheduler.Cancellable start(
        SessionContext context, LiveSession session, Duration every) {
      SessionRenewal renewal = new SessionRenewal(context, session, every);
      renewal.schedule(session.lastRenewalSentNanos() + renewal.everyNanos - context.ticker.read());
      renewal.watchDeadline();
      return renewal::stop;
    }

    private void stop() {
      nextHeartbeat.cancel();
      deadlineTimer.cancel();
      context.outage.setRetrying(this, false);
      context.problems.clear(problem());
    }

    private void schedule(long delayNanos) {
      nextHeartbeat.cancel();
      nextHeartbeat = context.after(Math.max(0, delayNanos), this::sendHeartbeat);
    }

    private void sendHeartbeat() {
      context.heartbeatDue();
      context.sessions.endIfExpiredOrUnused(session);
      if (!context.sessions.isOpen(session)) {
        return;
      }
      long sentAtNanos = context.ticker.read();
      requests.call(
          session.store::heartbeat,
          validity -> onHeartbeatSucceeded(sentAtNanos, validity),
          this::onHeartbeatFailed,
          validity -> onHeartbeatSucceeded(sentAtNanos, validity));
      if (context.sessions.isOpen(session)) {
        schedule(everyNanos);
      }
    }

    private void onHeartbeatSucceeded(long sentAtNanos, Duration validity) {
      if (!context.sessions.endExpiredAndCheckOpen(session)) {
        return;
      }
      Duration left = Duration.ofNanos(session.deadline.remainingNanos(context.ticker.read()));
      session.deadline.extend(sentAtNanos, validity.toNanos(), context.ticker.read());
      session.renewed(sentAtNanos);
      backoff.reset();
      context.outage.setRetrying(this, false);
      context.problems.clear(problem());
      session.entries().all().forEach(SessionEntries.Member::renewed);
      context.events.emit(new CoordinationEvent.Renewed(session.store.id(), left));
    }

    private void onHeartbeatFailed(StoreException e) {
      if (!context.sessions.endExpiredAndCheckOpen(session)) {
        return;
      }
      if (context.sessions.endIfLost(session, e)) {
        return;
      }
      context.problems.report(problem(), "the session cannot be renewed: " + Causes.message(e));
      session.suspect();
      context.outage.setRetrying(this, true);
      Duration left = Duration.ofNanos(session.deadline.remainingNanos(context.ticker.read()));
      context.events.emit(new CoordinationEvent.RenewalFailed(session.store.id(), left, e));
      schedule(Math.min(backoff.nextNanos(), everyNanos));
    }

    private String problem() {
      return SessionCloser.problems(session.store) + "renewal";
    }

    private void watchDeadline() {
      deadlineTimer =
          context.atDeadline(
              session.deadline::remainingNanos,
              () -> {
                if (context.sessions.endExpiredAndCheckOpen(session)) {
                  watchDeadline();
                }
              });
    }
  }

  /**
   * The entries of one session, and their ids. Ids are reused because etcd and Consul keep deleted
   * keys, so a new key for each acquisition would make a lock slower with every use.
   *
   * <p>An id is reused only if every request for its entry was answered. A late request could
   * otherwise recreate a removed entry, or remove the next entry with that id. Only the lane may
   * use this class.
   */
  public static final class SessionEntries {
    /**
     * The callbacks through which a session notifies one of its queue entries. All methods run on
     * the lane.
     */
    public interface Member {
      /** The session has ended. */
      void sessionEnded(LossReason reason);

      /** A heartbeat has extended the session. */
      void renewed();

      /**
       * Reports that the session is being phased out: it is renewed only while a lease needs it, so
       * waiting entries move to a new session. This method is called before each renewal of such a
       * session.
       *
       * @return whether this entry has a lease, or may still get a lease, in the session that is
       *     being phased out
       */
      boolean sessionRetired();
    }

    private static final int NUMBER_DIGITS = 8;

    private final String prefix;

    /**
     * The ids that the session gives to its queue entries, indexed by {@link Slot#number()}. The
     * same id can be in use in several queues at once.
     */
    private final List<String> ids = new ArrayList<>();

    private final Map<Slot, Member> entries = new LinkedHashMap<>();

    /**
     * The combinations of queue and entry id that must not be reused, because a request for the
     * previous entry was never answered. That request could still reach the store and affect a new
     * entry with the same id, so the id stays unused in that queue until the session ends.
     */
    private final Set<Slot> unusable = new HashSet<>();

    /**
     * Creates the empty list of entries for a new session.
     *
     * @param uniqueId 32 hexadecimal digits from which the entries' ids are derived. The store's
     *     session id cannot serve this purpose, because two clients may share a ZooKeeper session
     */
    SessionEntries(String uniqueId) {
      this.prefix = uniqueId.substring(NUMBER_DIGITS);
    }

    /**
     * Identifies an entry within its session, by the entry's queue and the number of the reusable
     * id that the entry has in that queue.
     */
    public record Slot(QueueName queue, int number) {}

    /**
     * Adds an entry with the first free id of its queue, so that the queue uses few distinct keys.
     */
    public Slot add(QueueName queue, Member entry) {
      Slot slot = new Slot(queue, 0);
      while (unusable.contains(slot) || entries.putIfAbsent(slot, entry) != null) {
        slot = new Slot(queue, slot.number() + 1);
      }
      return slot;
    }

    /** Returns the entry id of a slot, which never changes. */
    public String id(Slot slot) {
      while (ids.size() <= slot.number()) {
        ids.add(prefix + HexFormat.of().toHexDigits(ids.size()));
      }
      return ids.get(slot.number());
    }

    /**
     * Forgets an entry that was removed from the store, or whose session has ended.
     *
     * @param isAmbiguous whether a request for the entry may still reach the store
     */
    public void remove(Slot slot, boolean isAmbiguous) {
      entries.remove(slot);
      if (isAmbiguous) {
        unusable.add(slot);
      }
    }

    /** Returns a copy, because entries may be added and removed while the caller notifies them. */
    public List<Member> all() {
      return List.copyOf(entries.values());
    }
  }
}
