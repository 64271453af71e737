package io.tenure;

import io.tenure.spi.Backend;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * The entry point of Tenure. A client is one candidate's connection to a store, with one session
 * for all its locks and elections.
 *
 * <pre>{@code
 * Backend backend = EtcdBackend.connect("http://localhost:2379");
 * try (CoordinationClient client = CoordinationClient.create(backend);
 *     Lease lease = client.lock("accounts/42").acquire()) {
 *   updateAccount(lease.token());
 * }
 * }</pre>
 *
 * <p>For any number of locks, a client has one session, one timer thread and a small, bounded
 * number of callback threads. All its threads are daemons. The client opens the session on demand,
 * renews it with heartbeats, and opens a new session after a loss. The leases of a lost session
 * stay lost.
 *
 * <p>A client is thread-safe. Create one client per process, and close it on shutdown.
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
   * Returns a builder for a client with custom settings.
   *
   * @param backend the store; any number of clients may be made from one backend
   * @return the builder
   */
  static ClientBuilder builder(Backend backend) {
    return new ClientBuilder(backend);
  }

  /**
   * Returns the lock with the given name. A lock and an election with the same name are unrelated.
   *
   * @param name 1 to 255 bytes of UTF-8 without control characters or lone surrogates; the names
   *     "." and ".." are not allowed
   * @return the lock
   * @throws IllegalArgumentException if the name is not allowed, saying why
   * @throws ClientClosedException if the client is closed
   */
  DistributedLock lock(String name);

  /**
   * Returns a lock that acquires several names together, either all of them or none.
   *
   * <p><b>This does not prevent every deadlock.</b> Acquisitions of locks from this method never
   * wait for each other in a cycle, whatever names they share and in whatever order. But a thread
   * that holds a lease and waits for another lease can still deadlock, as with any lock, so acquire
   * all names in one call.
   *
   * <p>An acquisition is one atomic write in the store, and yields a single lease. The lease's
   * token is greater than all earlier tokens of each name, and the lease is lost if any of its
   * names is lost. A waiting acquisition has a place in the queue of each name, and blocks later
   * arrivals in those queues.
   *
   * <p>{@link Lease#name()} and events contain all names, separated by tabs. Fencing guards refuse
   * that string as a resource name, so check the token once for each name. {@link
   * DistributedLock#holder()} is not supported, because each name can have a different holder.
   * {@link Cells} cannot be guarded by or bound to such a lease.
   *
   * @param names 1 to 16 distinct names of locks, each as for {@link #lock}
   * @return the lock
   * @throws IllegalArgumentException if the names are not allowed, saying why
   * @throws ClientClosedException if the client is closed
   */
  DistributedLock lockAll(Collection<String> names);

  /**
   * Returns a new latch, with which this client can take part in an election. The latch enters the
   * election when it is started.
   *
   * @param name as for {@link #lock}
   * @return the latch
   * @throws IllegalArgumentException if the name is not allowed, saying why
   * @throws ClientClosedException if the client is closed
   */
  LeaderLatch leaderLatch(String name);

  /**
   * Returns a read-only view of an election, which shows the leader and the waiting candidates
   * without taking part.
   *
   * @param name as for {@link #lock}
   * @return the election
   * @throws IllegalArgumentException if the name is not allowed, saying why
   * @throws ClientClosedException if the client is closed
   */
  LeaderElection election(String name);

  /**
   * Returns access to the namespace's cells, which are small versioned values in the store.
   *
   * @return the cells
   * @throws ClientClosedException if the client is closed
   */
  Cells cells();

  /**
   * Returns the scheduled jobs of this client's namespace, including those of other replicas. The
   * view also {@linkplain Jobs#named schedules} new jobs. Does no I/O.
   *
   * @return a view with nothing to close
   * @throws UnsupportedOperationException if this client was not built by {@link ClientBuilder}
   */
  default Jobs jobs() {
    throw new UnsupportedOperationException(getClass().getName() + " has no access to jobs");
  }

  /**
   * Returns this client's latches that were started and are not yet closed. Does no I/O.
   *
   * @return an unmodifiable list, in the order in which the latches were started
   */
  List<LeaderLatch> latches();

  /**
   * Returns the leases that this client holds now, including the leases of its latches. Does no
   * I/O. Closing a returned lease releases it even while other code relies on it.
   *
   * @return an unmodifiable list, in no particular order
   */
  List<Lease> leases();

  /**
   * Adds a listener for future events. To receive every event from the start, use {@link
   * ClientBuilder#onEvent}.
   *
   * @param listener called on the client's executor with one event at a time
   * @return a subscription that removes the listener when it is closed
   */
  Subscription onEvent(Consumer<CoordinationEvent> listener);

  /**
   * Adds a listener for the events of the scheduled jobs that this client leads, such as the end of
   * a run or a new due time. Earlier events are not replayed. Up to 1,000 events are queued for the
   * listener. Further events are dropped with a warning in the log.
   *
   * @param listener called on the client's executor with one event at a time, in order. There is no
   *     order between these calls and the calls of other listeners
   * @return a subscription that removes the listener when it is closed. If this client was not
   *     built by {@link ClientBuilder}, the listener is never called
   */
  default Subscription onJobEvent(Consumer<JobEvent> listener) {
    return () -> {};
  }

  /**
   * Adds a listener that is called whenever this client has removed a crashed process from the
   * queues of its locks and elections. A restarted process may remove its crashed predecessor
   * before this method is called; use {@link ClientBuilder#onCrashEvent} to receive that event too.
   *
   * @param listener called on the client's executor with one event at a time
   * @return a subscription that removes the listener when it is closed. Without a {@linkplain
   *     ClientBuilder#crashDirectory crash directory}, the listener is never called
   */
  default Subscription onCrashEvent(Consumer<CrashEvent> listener) {
    return () -> {};
  }

  /**
   * Returns this client's id, as other clients see it.
   *
   * @return the candidate id
   */
  String candidate();

  /**
   * Returns the client's health, computed from its local state and the current time. Does no I/O.
   *
   * @return the health at this moment
   */
  Health health();

  /**
   * Closes this client. Its latches give their listeners and tasks up to the {@linkplain
   * LeaderLatch#drainWithin drain time} to stop, and then release their leases. Any other lease
   * that is still held is lost with {@link LossReason#CLIENT_CLOSED}, and waiting calls fail with
   * {@link ClientClosedException}. The client then closes its session in the store, so that
   * successors need not wait for the TTL, and closes the connection. If the client has just given
   * up a session because its renewals failed, this method also waits for the rest of the
   * {@linkplain ClientBuilder#safetyMargin safety margin} before it closes that session.
   *
   * <p>This method never throws. It blocks for at most the latches' drain time, the safety margin
   * and a few request timeouts. A second call waits for the first call. An interrupt ends the wait
   * and leaves the thread's interrupt flag set, while closing continues in another thread. If the
   * process exits before closing has finished, the session ends when its TTL expires. When called
   * from one of this client's own callbacks or tasks, this method does not wait, to avoid a
   * deadlock.
   */
  @Override
  void close();
}
