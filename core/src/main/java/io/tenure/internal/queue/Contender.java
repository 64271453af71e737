package io.tenure.internal.queue;

import io.tenure.CoordinationEvent;
import io.tenure.CoordinationException;
import io.tenure.FencingToken;
import io.tenure.Lease;
import io.tenure.LossPolicy;
import io.tenure.LossReason;
import io.tenure.internal.execution.Backoff;
import io.tenure.internal.execution.Names;
import io.tenure.internal.session.Failures;
import io.tenure.internal.session.LiveSession;
import io.tenure.internal.session.RetryGate;
import io.tenure.internal.session.SessionKeeper;
import io.tenure.spi.QueueName;
import io.tenure.spi.Scheduler;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/*
 * The life of a lock, from the call to the removal of its entry
 *
 *  1. QueuedLock starts a LockCall: one contender, one timeout, one future. An election's Candidacy
 *     starts its contenders in the same way.
 *  2. LocalQueues lets the contender wait while others of this client are ahead of it (enter), and
 *     then admits it to the store's queue (passedLocalQueue).
 *  3. SessionKeeper provides the client's session, and opens it if there is none (live).
 *  4. QueueEntry creates the entry in the store (enqueue). RetryGate repeats that until the result
 *     is definite. For lockAll an EntryGroup has an entry for each name, and speaks for all of them.
 *  5. QueueEntry asks GrantRule whether its entry may hold with all those ahead, and passes that to
 *     EntryMachine. While it is blocked, Predecessors watches those ahead and reads the queue again.
 *  6. When the entry may hold (allowed), the contender grants the lock (grant). Nothing else does.
 *  7. The grant creates the HeldLease, which the caller gets if it is still held.
 *  8. The lease ends by a release, or by a loss: the session has ended, the entry was revoked, or a
 *     time limit has passed. From then on it is not held, whatever the store still has.
 *  9. Who removes the entry? After a release, a revocation or a time limit, QueueEntry itself
 *     (EntryRemoval). After the end of the session SessionKeeper, which closes that session at the
 *     store (SessionCloser) when the holders have had time to stop: that removes all its entries. If
 *     the client is dead or cut off, the store does so after the TTL. A session that the store has
 *     ended, or whose client closes, is closed without that wait.
 * 10. The contender leaves LocalQueues, which admits the next one of this client (removed).
 *
 * One word for one event: an entry is removed, a contender leaves, a lease ends.
 */

/**
 * A contender for a lock or an election, from its first request to the end of its lease.
 *
 * <p>It keeps an entry in the store's queue until that is granted: if the session ends or the entry
 * is deleted while it waits, it enqueues a new one. The grant creates one {@link HeldLease}, and
 * the contender ends with it. Belongs to the lane.
 */
public final class Contender implements SessionKeeper.User, EntryOwner, LocalQueue.Member {
  /** The queues, without duplicates, and the conditions of the grant. */
  public record Terms(
      List<QueueName> queues, String name, String kind, long limitNanos, LossPolicy policy) {
    /**
     * Between several names. None can contain it, so no guard takes all of them for that of one
     * resource.
     */
    public static final String SEPARATOR = "\t";

    /** Whether this is a lock or an election. */
    CoordinationEvent.Kind recipe() {
      return Names.kind(queues.get(0));
    }

    /** The contender in words, for messages: "lock 'a'". */
    public String what() {
      String recipe = recipe() == CoordinationEvent.Kind.ELECTION ? "election" : "lock";
      return (queues.size() == 1 ? recipe : "locks") + " '" + name.replace(SEPARATOR, "', '") + "'";
    }

    private FencingToken token(QueueEntry granted) {
      int generation = granted.session.generation;
      long revision = granted.revision().orElse(0);
      return kind.equals(GrantRule.EXCLUSIVE)
          ? FencingToken.of(generation, revision)
          : FencingToken.ofShared(generation, revision);
    }
  }

  /** The recipe that contends. Called in the lane. */
  public interface Listener {
    /** The lease is held; called once at most. */
    default void granted(HeldLease lease) {}

    /** Other entries are ahead. Returns whether to wait for them, or else to leave. */
    default boolean blocked() {
      return true;
    }

    /** The store refuses the entry permanently; the contender has left. */
    default void refused(CoordinationException e) {}

    /** The lease has ended; empty means that it was released. */
    default void ended(HeldLease lease, Optional<LossReason> loss) {}

    /** The contender has no entry any more, or one that its ended session takes along. */
    default void left() {}

    /** An operator may have a command for this contender. */
    default void woken() {}

    /** The client is closing, and there is no lease yet. */
    default void clientClosing() {}
  }

  /** After the grant, when no entry is ahead any more. */
  private static final Listener NONE =
      new Listener() {
        @Override
        public boolean blocked() {
          return false;
        }
      };

  private final QueueContext context;
  public final Terms terms;
  private Listener listener;
  private final long enteredAtNanos;

  /**
   * For entries that are repeatedly deleted externally: no request fails then, so {@link RetryGate}
   * does not pause.
   */
  private @Nullable Backoff reentry;

  private byte[] payload;

  /** One for each name; none before there is a session, and after their removal. */
  private List<QueueEntry> entries = List.of();

  private @Nullable HeldLease lease;
  private long reenteredAtNanos;
  private byte passedQueues;
  private boolean entered;
  private boolean answered;
  private boolean left;
  private Scheduler.Cancellable pause = () -> {};

  public Contender(QueueContext context, Terms terms, Listener listener) {
    this.context = context;
    this.terms = terms;
    this.listener = listener;
    this.enteredAtNanos = context.ticker.read();
    this.payload = context.config.payload();
  }

  /** Forgets the recipe, if the lease reports everything that follows. */
  public void detach() {
    listener = NONE;
  }

  /** What others can read about this contender. */
  byte[] payload() {
    return payload;
  }

  public void update(byte[] description) {
    payload = description;
    entries.forEach(QueueEntry::updatePayload);
  }

  /** The revision of the entry, if it is in the store's queue. */
  public OptionalLong revision() {
    return entries.isEmpty() ? OptionalLong.empty() : entries.get(0).revision();
  }

  /** Joins the contenders of this client, and then the store's queue. */
  public void enter() {
    assert context.lane.isCurrent();
    context.localQueues.enter(this);
  }

  @Override
  public String kind() {
    return terms.kind();
  }

  @Override
  public void passedLocalQueue() {
    passedQueues++;
    if (isAdmitted()) {
      enterStore();
    }
  }

  @Override
  public boolean isAdmitted() {
    return passedQueues == terms.queues().size();
  }

  private void enterStore() {
    // A contender that is leaving must not enqueue again when its session ends. Nor must the next
    // ones when the client closes.
    if (!left && !context.resources.isClosed()) {
      entered = true;
      context.sessions.request(this);
    }
  }

  private void reenter() {
    reenteredAtNanos = context.ticker.read();
    enterStore();
  }

  @Override
  public void live(LiveSession session) {
    if (terms.queues().size() == 1) {
      QueueEntry entry = new QueueEntry(context, session, terms.queues().get(0), this, this);
      entries = List.of(entry);
      entry.enqueue();
    } else {
      EntryGroup group = new EntryGroup(context, session, this);
      entries = group.entries;
      group.enqueue();
    }
  }

  @Override
  public void refused(StoreException e) {
    listener.refused(Failures.of(terms.what(), e));
    leave();
  }

  @Override
  public boolean blocked() {
    answered = true;
    context.problems.clear(terms.what());
    boolean waits = listener.blocked();
    if (!waits) {
      leave();
    }
    return waits;
  }

  @Override
  public void allowed(QueueEntry entry) {
    if (lease == null) {
      grant(entry);
    }
  }

  /** <b>Here a lock is granted</b>, and nowhere else. */
  private void grant(QueueEntry granted) {
    FencingToken token;
    try {
      token = terms.token(granted);
    } catch (IllegalArgumentException e) {
      listener.refused(
          new CoordinationException(terms.what() + ": the entry has an invalid revision", e));
      leave();
      return;
    }
    HeldLease held = new HeldLease(context, granted, token);
    lease = held;
    context.held.incrementAndGet();
    Duration waited = Duration.ofNanos(held.grantedAtNanos - enteredAtNanos);
    context.events.emit(
        new CoordinationEvent.Acquired(terms.recipe(), terms.name(), token, waited));
    listener.granted(held);
    context.localQueues.granted(this, held.grantedAtNanos);
  }

  /** The lease has ended; empty means that it was released. Called once, in the lane. */
  void ended(HeldLease ended, Optional<LossReason> loss) {
    context.held.decrementAndGet();
    listener.ended(ended, loss);
  }

  /** The entry was lost: a lease ends, and a waiting contender enqueues again. */
  @Override
  public void lost(LossReason reason) {
    if (lease != null) {
      lease.lose(reason);
    } else if (reason == LossReason.REVOKED) {
      context.events.emit(new CoordinationEvent.EntryLost(terms.recipe(), terms.name()));
      StoreException cause =
          new StoreException(Outcome.NOT_DONE, "its entry was deleted by another client");
      if (reentry == null) {
        reentry = context.backoff();
      } else {
        reentry.worked(context.ticker.read() - reenteredAtNanos);
      }
      pause = context.retry(terms.what() + ": enter again", reentry, cause, this::reenter);
    } else if (reason != LossReason.CLIENT_CLOSED) {
      enterStore();
    }
  }

  void woken() {
    listener.woken();
  }

  /** An operator has revoked the entry: a lease ends, and a waiting contender enqueues again. */
  void revoked(QueueEntry revoked) {
    if (lease == null) {
      revoked.deleted();
    } else {
      lease.loseWithGrace(LossReason.REVOKED);
    }
  }

  /**
   * Stops waiting; does nothing after the grant, since the lease then removes the entries. The next
   * contender of this client does not wait for the removal, since its entry is behind this one.
   */
  public void leave() {
    assert context.lane.isCurrent();
    if (left || lease != null) {
      return;
    }
    left = true;
    pause.cancel();
    context.sessions.forget(this);
    if (entries.isEmpty()) {
      listener.left();
    } else {
      removeEntries();
    }
    context.localQueues.leave(this);
  }

  /** The client is closing: a lease is lost, and a recipe that waits for one decides itself. */
  void clientClosing() {
    if (lease == null) {
      listener.clientClosing();
    } else {
      lease.lose(LossReason.CLIENT_CLOSED);
    }
  }

  void removeEntries() {
    entries.forEach(QueueEntry::remove);
  }

  @Override
  public void removed(QueueEntry entry) {
    // One that was lost may have been replaced already.
    if (!entries.contains(entry)) {
      return;
    }
    entries = List.of();
    if (lease != null) {
      context.localQueues.leave(this);
      lease.entriesRemoved().complete(null);
      listener.left();
    } else if (left) {
      listener.left();
    }
  }

  @Override
  public boolean isHolding() {
    return lease != null;
  }

  Optional<Lease> lease() {
    return Optional.ofNullable(lease);
  }

  @Override
  public long waitedNanos() {
    return context.ticker.read() - enteredAtNanos;
  }

  @Override
  public boolean isUnanswered() {
    return entered && !answered;
  }

  /** The newest failure of a request that this contender waits for. */
  public @Nullable StoreException failure() {
    StoreException failure = entries.isEmpty() ? null : entries.get(0).failure();
    return failure == null ? context.sessions.newestFailure() : failure;
  }
}
