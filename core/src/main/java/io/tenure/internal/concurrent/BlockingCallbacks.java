package io.tenure.internal.concurrent;

/** A client that runs an integration's callbacks without making its other callbacks wait. */
public interface BlockingCallbacks {
  /**
   * Runs user code that may block, on the user's executor or else on a pool that grows. The code
   * runs even if the client is closed.
   */
  void runBlocking(String where, Runnable call);
}
