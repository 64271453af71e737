package io.tenure.internal.concurrent;

/** A client that lets an integration use and control the threads of its callbacks. */
public interface CallbackThreads {
  /**
   * Runs user code that may block, on the user's executor or else on a pool that grows. The code
   * runs even if the client is closed.
   */
  void runBlocking(String where, Runnable call);

  /**
   * Moves later callbacks from the user's executor, if there is one, to the fallback thread. An
   * executor that shuts down before the client may drop them silently.
   */
  void leaveExecutor();
}
