package io.tenure.testkit;

import io.tenure.spi.Backend;
import io.tenure.spi.QueueName;
import java.time.Duration;
import java.util.List;

/**
 * One running store under test, with what the contract needs to change and inspect it independently
 * of the clients.
 *
 * <p>The contract creates one fixture per test class and gives each test its own namespace. All
 * counts concern the fixture's own backends, so the store must not be used by others at the same
 * time.
 */
public interface BackendFixture extends AutoCloseable {
  /**
   * Returns the tested store, for the summary at the end of a run.
   *
   * @return the store with its version and origin, for example "ZooKeeper 3.9.5 (in this JVM)"
   */
  String store();

  /**
   * Creates a backend for one more client of the store.
   *
   * @return the backend
   */
  Backend newBackend();

  /**
   * Creates the backend that inspects the store during all tests.
   *
   * @return the backend, whose threads are not named like those of a client, if they come and go
   */
  default Backend newProbe() {
    return newBackend();
  }

  /**
   * Creates a backend whose connection to the store can be cut, so that its sessions expire.
   *
   * @return the link, connected
   */
  Link newLink();

  /**
   * Returns the TTL for tests that wait for an expiry.
   *
   * @return the shortest that works on a busy machine
   */
  Duration ttl();

  /**
   * Returns how often a client with {@link #ttl()} renews.
   *
   * @return at most half of the TTL
   */
  Duration renewEvery();

  /**
   * Returns the safety margin of a client with {@link #ttl()}.
   *
   * @return the longest time between the detection of a loss and its report on a busy machine
   */
  Duration safetyMargin();

  /**
   * Counts the writes that the store has committed, by the store's own counter, without {@link
   * #heartbeatWrites()}.
   *
   * @return a number of which only differences matter
   */
  long writes();

  /**
   * Counts the writes of heartbeats on a store where a heartbeat is a write.
   *
   * @return a number of which only differences matter; by default, heartbeats write nothing
   */
  default long heartbeatWrites() {
    return 0;
  }

  /**
   * Ends a session in the store immediately, as an operator can; its client is not notified.
   *
   * @param sessionId as {@link io.tenure.spi.StoreSession#id()} gave it
   */
  void expireSession(String sessionId);

  /**
   * Returns how much the store can hold.
   *
   * @return the bytes of all cells together; by default more than any test writes
   */
  default int capacity() {
    return Integer.MAX_VALUE;
  }

  /**
   * Returns how many clients may wait for one lock in a test.
   *
   * @return as many as the store serves within their timeouts on a busy machine; by default, any
   *     number
   */
  default int mostWaiters() {
    return Integer.MAX_VALUE;
  }

  /**
   * Lists the keys below a path: entries, cells, and foreign keys.
   *
   * @param path escaped segments, as in {@link QueueName}
   * @return the keys, without directories that the store itself deletes
   */
  List<String> keys(String path);

  /**
   * Creates a foreign key in a queue, which is no entry.
   *
   * @param queue the queue
   * @param name its name there
   * @param bytes its content
   */
  void plantForeign(QueueName queue, String name, byte[] bytes);

  /**
   * Deletes an entry externally; its client is not notified.
   *
   * @param queue the queue
   * @param entryId the entry's id
   */
  void deleteEntry(QueueName queue, String entryId);

  /**
   * Deletes a queue with its entries and all that the store keeps for it, so that its next use
   * creates it again.
   *
   * @param queue the queue
   */
  void deleteQueue(QueueName queue);

  /**
   * Counts the sessions of this fixture's backends.
   *
   * @return the current number
   */
  int sessions();

  /**
   * Counts the watches that the store keeps for this fixture's backends.
   *
   * @return the current number
   */
  int watches();

  /**
   * Identifies the threads of the store's client.
   *
   * @param thread a live thread
   * @return true if it belongs to a backend of this fixture, and so has to end with it
   */
  boolean isClientThread(Thread thread);

  /**
   * Restarts the store on its data, without notifying its clients.
   *
   * @return true; or false, without a restart, if the store ends with this process, so that no
   *     client can outlive it
   */
  boolean restart();

  /**
   * Takes a backup of the store, the way its operators do.
   *
   * @return an action that restores the backup without notifying the clients. By default the store
   *     has no backups, and the action does nothing
   */
  default Runnable backUp() {
    return () -> {};
  }

  /** Stops the store. */
  @Override
  void close();
}
