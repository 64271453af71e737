package io.tenure.testkit;

import io.tenure.spi.StoreConnection;
import io.tenure.spi.StoreSession;

/** The kinds of calls to a store, which {@link FaultyBackend} can make fail. */
public enum StoreCall {
  /** {@link StoreConnection#openSession()}. */
  OPEN_SESSION,
  /** {@link StoreSession#heartbeat()}. */
  HEARTBEAT,
  /**
   * {@link StoreSession#enqueue}, {@link StoreSession#enqueueAll} and {@link
   * StoreSession#tryEnqueue}.
   */
  ENQUEUE,
  /** {@link StoreSession#remove} and {@link StoreSession#removeHead}. */
  REMOVE,
  /** {@link StoreSession#withdraw}. */
  WITHDRAW,
  /** {@link StoreSession#update}. */
  UPDATE,
  /** {@link StoreConnection#read} and {@link StoreSession#readAgain}. */
  READ,
  /** {@link StoreConnection#get}, and an operator's read of the ages of heartbeats. */
  GET,
  /** {@link StoreConnection#queues}. */
  LIST,
  /** {@link StoreConnection#change}. */
  CHANGE,
  /**
   * {@link StoreConnection#write}, {@link StoreSession#write}, and the lowering of a quarantine.
   */
  WRITE,
  /** {@link StoreSession#close()}. */
  CLOSE_SESSION,
  /**
   * {@link StoreSession#watch}, {@link StoreSession#watchOwn} and {@link StoreSession#watchAhead}.
   * The event that reports the entry's deletion counts as the answer to this call. A waiter
   * directly behind the holder makes two such calls: first for its own entry, and then for the
   * holder's.
   */
  WATCH_ENTRY,
  /**
   * {@link StoreConnection#watch}. The views (snapshots) of the queue that the watch delivers count
   * as the answers to this call.
   */
  WATCH
}
