package io.tenure.internal.session;

import io.tenure.CoordinationEvent;
import io.tenure.LossReason;
import io.tenure.internal.execution.Durations;
import io.tenure.internal.session.LiveSession.SessionEntries;
import io.tenure.internal.session.LiveSession.SessionRenewal;
import io.tenure.internal.support.Causes;
import io.tenure.spi.ClientLog;
import io.tenure.spi.ClientSpec;
import io.tenure.spi.Scheduler;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import io.tenure.spi.StoreSession;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/*
 * Overview
 *
 *   NONE --request--> OPENING --opened--> LIVE --deadline passed, or gone--> NONE
 *                        ^  |                                                  |
 *                        +--+ failed: waits in the retry gate, while needed    +-- close at the store
 *
 * If the store refuses to remove an entry, its session is retired: the next request opens another
 * one, and the retired one is renewed only while a lease needs it.
 *
 * The clock is read before each request is sent, and only answers move the deadline (see
 * LeaseDeadline). Two timers run while a session is live: the next heartbeat, and the deadline. The
 * second one only notifies: whether a lease is held is computed from the clock.
 *
 * A session whose deadline has passed has ended for this client, even if the store would still
 * renew it. It is closed at the store only after the reserve (margin and drift), which its holders
 * have to stop.
 */

/** Opens the client's session on demand, and ends it. */
public final class SessionKeeper {
  private static final ClientLog log = ClientLog.of("io.tenure.SessionKeeper");

  /** Waits for a session. Called in the lane. */
  public interface User {
    void live(LiveSession session);

    /** The store refuses to open a session; the user no longer waits. */
    void refused(StoreException e);
  }

  private final SessionContext context;
  private final SessionCloser closer;
  private final StoreRequests openings;
  private final KnownGeneration knownGeneration;
  private final Set<User> waiting = new LinkedHashSet<>();
  private volatile @Nullable LiveSession current;

  /** Former sessions that leases still need; usually none. */
  private final List<LiveSession> retired = new CopyOnWriteArrayList<>();

  private volatile boolean needed;
  private boolean opening;
  private volatile @Nullable StoreException newestFailure;
  private Scheduler.@Nullable Cancellable nextOpening;
  private @Nullable CompletableFuture<Void> closing;

  SessionKeeper(SessionContext context) {
    this.context = context;
    this.closer = new SessionCloser(context);
    this.knownGeneration = new KnownGeneration(context);
    // Opening may take several requests, each of which the backend limits. An answer after the TTL
    // would prove nothing.
    this.openings =
        new StoreRequests(
            context, Math.max(context.config.ttlNanos(), context.config.requestTimeoutNanos()));
  }

  /** Provides a session to the user, now or when it is open. */
  public void request(User user) {
    Optional<LiveSession> session = live();
    if (session.isPresent()) {
      user.live(session.get());
    } else if (closing == null) {
      waiting.add(user);
      needed = true;
      open();
    }
  }

  public void forget(User user) {
    waiting.remove(user);
    needed = !waiting.isEmpty();
  }

  /** The session for new requests. Checks the clock, which may end sessions. */
  public Optional<LiveSession> live() {
    assert context.lane.isCurrent();
    retired.forEach(this::endIfOver);
    LiveSession session = current;
    if (session != null) {
      endIfOver(session);
    }
    return Optional.ofNullable(current);
  }

  private void endIfOver(LiveSession session) {
    if (session.deadline.isOver(context.ticker.read())) {
      end(session, LossReason.EXPIRED, Optional.empty());
    }
  }

  boolean isLive(LiveSession session) {
    live();
    return isOpen(session);
  }

  public boolean isOpen(LiveSession session) {
    return current == session || retired.contains(session);
  }

  /** The session without checking the clock; for reports, from any thread. */
  public Optional<LiveSession> current() {
    return Optional.ofNullable(current).or(() -> retired.stream().findFirst());
  }

  /** Why a requested session could not be opened yet. */
  public @Nullable StoreException newestFailure() {
    return newestFailure;
  }

  public boolean isNeeded() {
    return needed;
  }

  private void open() {
    // A new request during a pause does not start another series of attempts.
    boolean underway = opening || nextOpening != null;
    if (underway || current != null || waiting.isEmpty() || closing != null) {
      return;
    }
    opening = true;
    // The generation is read first, so that no heartbeat is needed meanwhile. Operators raise it
    // before they start clients again.
    knownGeneration.read(this::openSession, this::openFailed);
  }

  private void openSession(int generation) {
    long sentAtNanos = context.ticker.read();
    openings.call(
        context.store::openSession,
        store -> opened(store, sentAtNanos, generation),
        this::openFailed,
        // A later attempt may have opened another session already.
        closer::close);
  }

  private void openFailed(StoreException e) {
    opening = false;
    newestFailure = e;
    if (closing != null) {
      closing.complete(null);
      return;
    }
    if (Failures.isRefusal(e)) {
      List<User> refused = List.copyOf(waiting);
      waiting.clear();
      needed = false;
      refused.forEach(user -> user.refused(e));
    } else if (!waiting.isEmpty()) {
      nextOpening = context.gate.retry("session: open", e, this::openAgain);
    }
  }

  private void openAgain() {
    nextOpening = null;
    open();
  }

  private void opened(StoreSession store, long sentAtNanos, int generation) {
    if (closing != null) {
      opening = false;
      closer.close(store, closing);
      return;
    }
    ClientSpec granted = timing(store);
    long marginNanos = granted.safetyMargin().toNanos();
    long validityNanos = store.validityFromOpen().toNanos();
    if (LeaseDeadline.usableNanos(validityNanos, marginNanos) <= 0) {
      closer.close(store);
      openFailed(
          new StoreException(
              Outcome.REFUSED,
              "the store guarantees a session with a TTL of "
                  + Durations.format(store.ttl())
                  + " for "
                  + Durations.format(validityNanos)
                  + ", but the safety margin is "
                  + Durations.format(marginNanos)));
      return;
    }
    LeaseDeadline deadline = new LeaseDeadline(sentAtNanos, validityNanos, marginNanos);
    if (deadline.isOver(context.ticker.read())) {
      closer.close(store);
      openFailed(new StoreException(Outcome.NOT_DONE, "the session was opened after its deadline"));
      return;
    }
    opening = false;
    newestFailure = null;
    context.gate.answered();
    LiveSession session =
        new LiveSession(store, deadline, generation, sentAtNanos, context.newSessionId());
    context.calls.timeOutAfter(granted.requestTimeout().toNanos());
    current = session;
    context.events.emit(new CoordinationEvent.SessionOpened(store.id(), store.ttl()));
    session.renewal = SessionRenewal.start(context, session, granted.renewEvery());
    store.ended().thenAccept(e -> context.lane.execute(() -> endedBy(session, e)));
    List<User> users = List.copyOf(waiting);
    waiting.clear();
    needed = false;
    users.forEach(user -> user.live(session));
    if (store.ttl().compareTo(context.config.spec().ttl()) < 0) {
      log.warn(
          "requested a TTL of {}, {} grants {}: renewing every {}, safety margin {}",
          Durations.format(context.config.ttlNanos()),
          context.traits.store(),
          Durations.format(granted.ttl()),
          Durations.format(granted.renewEvery()),
          Durations.format(granted.safetyMargin()));
    }
  }

  private ClientSpec timing(StoreSession granted) {
    return context.config.spec().withTtl(granted.ttl());
  }

  /**
   * Uses another session for new requests: the store refuses to remove an entry of this one, which
   * blocks others until the session ends.
   */
  public void retire(LiveSession session) {
    if (current == session) {
      current = null;
      retired.add(session);
      isToBeRenewed(session);
    }
  }

  /** Whether a session is live and, if it is retired, still needed; otherwise ends it. */
  boolean isToBeRenewed(LiveSession session) {
    if (isLive(session) && retired.contains(session) && !isNeeded(session)) {
      end(session, LossReason.EXPIRED, Optional.empty());
    }
    return isOpen(session);
  }

  private static boolean isNeeded(LiveSession session) {
    return session.entries().all().stream().filter(SessionEntries.Member::sessionRetired).count()
        > 0;
  }

  /**
   * Handles a failed request of a session.
   *
   * @return true if the failure means that the session has ended
   */
  public boolean endedBy(LiveSession session, StoreException e) {
    Optional<LossReason> reason = Failures.endOfSession(e);
    if (reason.isPresent() && isOpen(session)) {
      end(session, reason.get(), Optional.of(e));
      knownGeneration.storeMayHaveLostIt();
    }
    return reason.isPresent();
  }

  private void end(LiveSession session, LossReason reason, Optional<Throwable> cause) {
    finish(session, reason, cause);
    // The safety margin is not needed for a session that the store has ended.
    ClientSpec timing = timing(session.store);
    long delayNanos =
        reason == LossReason.SESSION_LOST
            ? 0
            : LeaseDeadline.reserveNanos(timing.ttl().toNanos(), timing.safetyMargin().toNanos());
    CompletableFuture<Void> closed = closer.begin();
    context.after(delayNanos, () -> closer.close(session.store, closed));
  }

  private void finish(LiveSession session, LossReason reason, Optional<Throwable> cause) {
    if (current == session) {
      current = null;
    }
    retired.remove(session);
    session.renewal.cancel();
    session.deadline.end();
    // Handle the loss before reporting it, since a logger may block.
    session.entries().all().forEach(entry -> entry.sessionEnded(reason));
    context.events.emit(new CoordinationEvent.SessionLost(session.store.id(), reason, cause));
  }

  /**
   * Ends the session, and closes it and all former ones at the store. Completes in the lane when
   * the store has confirmed that, and never fails.
   */
  public CompletableFuture<Void> close() {
    if (closing == null) {
      live();
      closing = closer.begin();
      waiting.clear();
      needed = false;
      retired.forEach(session -> close(session, closer.begin()));
      if (current != null) {
        close(current, closing);
      } else if (!opening) {
        closing.complete(null);
      }
    }
    return closer.allClosed();
  }

  private void close(LiveSession session, CompletableFuture<Void> closed) {
    finish(session, LossReason.CLIENT_CLOSED, Optional.empty());
    closer.close(session.store, closed);
  }

  /**
   * Closes former sessions at the store, with retries until that is definite: after an outage the
   * store restarts a session's TTL, and until then its entries would block other clients and this
   * client's next session. Belongs to the lane.
   */
  public static final class SessionCloser {
    private static final ClientLog log = ClientLog.of("io.tenure.SessionCloser");

    private final SessionContext context;
    private final Set<CompletableFuture<Void>> open = new HashSet<>();

    SessionCloser(SessionContext context) {
      this.context = context;
    }

    /** Announces a session that will be closed, so that {@link #allClosed} waits for it. */
    CompletableFuture<Void> begin() {
      CompletableFuture<Void> closed = new CompletableFuture<>();
      open.add(closed);
      closed.thenRun(() -> open.remove(closed));
      return closed;
    }

    void close(StoreSession session) {
      close(session, begin());
    }

    /** Closes a session that was announced. */
    void close(StoreSession session, CompletableFuture<Void> closed) {
      context.gate.send(
          () -> "session " + session.id() + ": close",
          session::close,
          done -> ended(session, closed),
          e -> {
            if (e.outcome() == Outcome.SESSION_GONE) {
              ended(session, closed);
            } else {
              log.warn(
                  "session {} was not closed and ends with its TTL: {}",
                  session.id(),
                  Causes.describe(e));
              context.after(session.ttl().toNanos(), () -> ended(session, closed));
              closed.complete(null);
            }
          });
    }

    private void ended(StoreSession session, CompletableFuture<Void> closed) {
      context.problems.clearAll(problems(session));
      closed.complete(null);
    }

    /** The key prefix of problems that are solved when a session is closed. */
    public static String problems(StoreSession session) {
      return "session " + session.id() + ": ";
    }

    /** Completes in the lane, and never fails. */
    CompletableFuture<Void> allClosed() {
      return CompletableFuture.allOf(open.toArray(CompletableFuture<?>[]::new));
    }
  }
}
