package io.tenure;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An event of a client, for logs, metrics and alerts, not for control.
 *
 * <p>Events of one client are delivered one at a time and in order, on the client's executor. Minor
 * versions may add new kinds: have a default for unknown ones.
 */
public sealed interface CoordinationEvent {
  /** What a lease is for. Locks and elections have separate names. */
  enum Kind {
    /** A {@link DistributedLock}. */
    LOCK,
    /** An election. */
    ELECTION
  }

  /**
   * A session was opened in the store.
   *
   * @param session the store's name for it
   * @param ttl its time to live, as granted
   */
  record SessionOpened(String session, Duration ttl) implements CoordinationEvent {}

  /**
   * A session has ended and all its leases are lost. Candidates and waiters enqueue again in a new
   * session.
   *
   * @param session the store's name for it
   * @param reason why
   * @param cause the store's message; empty if the session expired or the client was closed
   */
  record SessionLost(String session, LossReason reason, Optional<Throwable> cause)
      implements CoordinationEvent {}

  /**
   * A session was renewed.
   *
   * @param session the store's name for it
   * @param remaining how long its leases would have lasted without this renewal
   */
  record Renewed(String session, Duration remaining) implements CoordinationEvent {}

  /**
   * A renewal failed or was not answered in time; nothing is lost yet.
   *
   * @param session the store's name for the session
   * @param remaining how long its leases last without a further renewal
   * @param cause what failed
   */
  record RenewalFailed(String session, Duration remaining, Throwable cause)
      implements CoordinationEvent {}

  /**
   * A candidate has entered an election and is a standby until it is elected.
   *
   * @param name the election
   */
  record Standby(String name) implements CoordinationEvent {}

  /**
   * A lease was acquired.
   *
   * @param kind what was acquired
   * @param name the lock or election
   * @param token the lease's token
   * @param waited from the call to the grant
   */
  record Acquired(Kind kind, String name, FencingToken token, Duration waited)
      implements CoordinationEvent {}

  /**
   * A leader begins to resign: its tasks and listeners drain, then the lease is released.
   *
   * @param name the election
   * @param token the term's token
   */
  record Resigning(String name, FencingToken token) implements CoordinationEvent {}

  /**
   * A candidate must not lead, according to its fitness function: it leaves the election until it
   * is fit again, and resigns if it leads.
   *
   * @param name the election
   * @param reason for example "its fitness is 0"
   * @param cause what the function threw, if it did
   */
  record Unfit(String name, String reason, Optional<Throwable> cause)
      implements CoordinationEvent {}

  /**
   * A lease was released by its owner.
   *
   * @param kind what was released
   * @param name the lock or election
   * @param token the lease's token
   * @param held from the grant to the release
   */
  record Released(Kind kind, String name, FencingToken token, Duration held)
      implements CoordinationEvent {}

  /**
   * A lease was lost.
   *
   * @param kind what was lost
   * @param name the lock or election
   * @param token the lease's token
   * @param reason why
   * @param held from the grant to the loss
   */
  record Lost(Kind kind, String name, FencingToken token, LossReason reason, Duration held)
      implements CoordinationEvent {}

  /**
   * An application has dropped a lease of a lock without closing it. It is still held, since the
   * code that it protects may be running, and is renewed until the client is closed.
   *
   * @param name the lock
   * @param token the lease's token
   * @param acquiredBy the thread that acquired it; with the line if the logger {@code
   *     io.tenure.LeakDetector} is at DEBUG
   */
  record LeaseLeaked(String name, FencingToken token, String acquiredBy)
      implements CoordinationEvent {}

  /**
   * An attempt of a waiter, candidate, observer or session failed and will be retried.
   *
   * @param what the operation, for example "lock 'accounts/42': enqueue"
   * @param pause how long until the next attempt
   * @param cause what failed
   */
  record Retrying(String what, Duration pause, Throwable cause) implements CoordinationEvent {}

  /**
   * A waiter's entry was deleted externally; the waiter enqueues again at the end.
   *
   * @param kind what the waiter waits for
   * @param name the lock or election
   */
  record EntryLost(Kind kind, String name) implements CoordinationEvent {}

  /**
   * A singleton task threw.
   *
   * @param name the election
   * @param token the term's token
   * @param cause what it threw
   */
  record TaskFailed(String name, FencingToken token, Throwable cause)
      implements CoordinationEvent {}

  /**
   * A singleton task returned although its lease was still held. That ends its term: the latch
   * resigns, and is a candidate again after a pause.
   *
   * @param name the election
   * @param token the term's token
   * @param pause how long until the latch enters the election again
   */
  record TaskReturned(String name, FencingToken token, Duration pause)
      implements CoordinationEvent {}

  /**
   * A singleton task ignores its interrupt: its term has ended, and it still runs after the drain
   * time. Only the fencing token protects the data. This process resigns from each further term
   * until the work has returned.
   *
   * @param name the election
   * @param token the token of the term that has ended
   */
  record TaskStuck(String name, FencingToken token) implements CoordinationEvent {}

  /**
   * A singleton task or listener did not stop within the drain time, and the lease was released
   * while it was still running: only the fencing token protects the data now.
   *
   * @param name the election
   * @param token the term's token
   */
  record DrainTimedOut(String name, FencingToken token) implements CoordinationEvent {}

  /**
   * Due times of a scheduled task passed while it did not run: there was no leader, or an earlier
   * run took longer. Only the latest is run.
   *
   * @param name the election
   * @param missed the due times that are not run, the oldest first, 100 at most
   * @param due the one that is run now
   */
  record RunsMissed(String name, List<Instant> missed, Instant due) implements CoordinationEvent {
    /** Copies the list. */
    public RunsMissed {
      missed = List.copyOf(missed);
    }
  }

  /**
   * A run of a scheduled task was started three times and never finished, so its due time is
   * skipped.
   *
   * @param name the election
   * @param due the due time
   * @param starts how often it was started
   */
  record RunSkipped(String name, Instant due, int starts) implements CoordinationEvent {}

  /**
   * A run of a scheduled task was interrupted because its replica was stopped or resigned, and is
   * started again. That is not counted as one of the three starts, so a run that takes longer than
   * the time between two deployments never finishes.
   *
   * @param name the election
   * @param due the due time
   * @param times how often it was interrupted
   */
  record RunInterrupted(String name, Instant due, int times) implements CoordinationEvent {}

  /**
   * A callback of the user threw.
   *
   * @param where which callback
   * @param cause what it threw
   */
  record CallbackFailed(String where, Throwable cause) implements CoordinationEvent {}

  /**
   * This listener was too slow: more than 1,000 events waited for it, and later ones were dropped.
   *
   * @param count how many
   */
  record EventsDropped(int count) implements CoordinationEvent {}
}
