package io.tenure;

import io.tenure.spi.Backend;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * The entry point: one candidate's connection to a store, with one session for all its locks and
 * elections.
 *
 * <p>For any number of locks, a client has one session, one timer thread and a small, bounded
 * number of callback threads, all of them daemons. It opens the session on demand, renews it by
 * heartbeats, and opens a new one after a loss; leases of a lost session stay lost.
 *
 * <p>Thread-safe. Create one per process and close it at the end.
 */
public interface CoordinationClient extends AutoCloseable {
  /**
   * Creates a client with default settings. Does no I/O: if the store is down, the first acquire
   * waits.
   *
   * @param backend the store; any number of clients may be made from one backend
   * @return the client
   */
  static CoordinationClient create(Backend backend) {
    return builder(backend).build();
  }

  /**
   * Returns a builder for a client with other settings.
   *
   * @param backend the store; any number of clients may be made from one backend
   * @return the builder
   */
  static ClientBuilder builder(Backend backend) {
    return new ClientBuilder(backend);
  }

  /**
   * Returns the lock with a name. Locks and elections have separate names.
   *
   * @param name 1 to 255 bytes of UTF-8; any Unicode but control characters, lone surrogates, and
   *     the names "." and ".."
   * @return the lock
   * @throws IllegalArgumentException if the name is not allowed, saying why
   * @throws ClientClosedException if the client is closed
   */
  DistributedLock lock(String name);

  /**
   * Returns a lock of several names, which are acquired together: all of them or none.
   *
   * <p><b>It does not prevent every deadlock.</b> Such locks never wait for each other in a cycle,
   * whatever names they share and in whatever order. But a thread that holds a lease and waits for
   * another one can still deadlock, as with any lock, so take all names in one call.
   *
   * <p>An acquisition is one atomic write in the store. Its single lease has one token, which is
   * greater than all earlier ones of each name, and is lost if any of its names is lost. While it
   * waits it has a place in the queue of each name, and blocks later arrivals there.
   *
   * <p>{@link Lease#name()} and events have all names, separated by tabs. Guards refuse that as the
   * name of a resource: let them check the token for each name. {@link DistributedLock#holder()} is
   * not supported, since each name can have another holder, and {@link Cells} cannot be guarded by
   * or bound to such a lease.
   *
   * @param names 1 to 16 distinct names of locks, each as for {@link #lock}
   * @return the lock
   * @throws IllegalArgumentException if the names are not allowed, saying why
   * @throws ClientClosedException if the client is closed
   */
  DistributedLock lockAll(Collection<String> names);

  /**
   * Returns a new, unstarted latch for an election.
   *
   * @param name as for {@link #lock}
   * @return the latch
   * @throws IllegalArgumentException if the name is not allowed, saying why
   * @throws ClientClosedException if the client is closed
   */
  LeaderLatch leaderLatch(String name);

  /**
   * Returns an observer's view of an election.
   *
   * @param name as for {@link #lock}
   * @return the election
   * @throws IllegalArgumentException if the name is not allowed, saying why
   * @throws ClientClosedException if the client is closed
   */
  LeaderElection election(String name);

  /**
   * Returns the namespace's versioned cells.
   *
   * @return the cells
   * @throws ClientClosedException if the client is closed
   */
  Cells cells();

  /**
   * Returns the scheduled jobs of this client's namespace, including those of other replicas. Does
   * no I/O.
   *
   * @return a view with nothing to close
   * @throws UnsupportedOperationException if this is not a client of {@link ClientBuilder}
   */
  default Jobs jobs() {
    throw new UnsupportedOperationException(getClass().getName() + " has no access to jobs");
  }

  /**
   * Returns the candidacies of this client: its latches that were started and are not closed. Does
   * no I/O.
   *
   * @return unmodifiable, in the order in which they were started
   */
  List<LeaderLatch> latches();

  /**
   * Returns the leases that this client holds now, those of its latches included. Does no I/O.
   * Closing one releases it under the code that uses it.
   *
   * @return unmodifiable, in no particular order
   */
  List<Lease> leases();

  /**
   * Adds a listener for the events from now on, as {@link ClientBuilder#onEvent} does for all of
   * them.
   *
   * @param listener called on the client's executor with one event at a time
   * @return removes the listener
   */
  Subscription onEvent(Consumer<CoordinationEvent> listener);

  /**
   * Adds a listener for the runs and plans of the jobs that this client leads, from now on. Up to
   * 1,000 events wait for the listener. Further events are dropped with a warning in the log.
   *
   * @param listener called on the client's executor with one event at a time, in order. There is no
   *     order between these calls and the calls of other listeners
   * @return removes the listener. If this is not a client of {@link ClientBuilder}, the listener is
   *     never called
   */
  default Subscription onJobEvent(Consumer<JobEvent> listener) {
    return () -> {};
  }

  /**
   * Adds a listener for the crashes that this client handles from now on. A restarted process may
   * handle the crash of its predecessor before this method is called; use {@link
   * ClientBuilder#onCrashEvent} to receive that event too.
   *
   * @param listener called on the client's executor with one event at a time
   * @return removes the listener. Without a {@linkplain ClientBuilder#crashDirectory crash
   *     directory}, the listener is never called
   */
  default Subscription onCrashEvent(Consumer<CrashEvent> listener) {
    return () -> {};
  }

  /**
   * Returns this client's id, as others see it.
   *
   * @return the candidate id
   */
  String candidate();

  /**
   * Returns the client's health, computed from the clock without I/O.
   *
   * @return the health at this moment
   */
  Health health();

  /**
   * Closes this client: latches drain and release, leases still held are lost with {@link
   * LossReason#CLIENT_CLOSED}, waiters fail with {@link ClientClosedException}, the session is
   * closed in the store so that successors need not wait for the TTL, and the connection is closed.
   * If a session has just expired locally, this also waits until the safety margin has passed and
   * the session can be closed. Never throws; blocks for at most the latches' drain time, the margin
   * and a few request timeouts. A second call waits for the first. An interrupt ends the waiting
   * and stays in the thread's flag, while closing continues in another thread; if the process ends
   * before that, the session ends with its TTL. Called from one of this client's own callbacks or
   * tasks it does not wait, to avoid a deadlock.
   */
  @Override
  void close();
}
