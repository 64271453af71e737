package io.tenure.internal.session;

import io.tenure.internal.execution.ClientConfig;
import io.tenure.internal.execution.Context;
import io.tenure.spi.StoreConnection;
import io.tenure.spi.StoreException;
import io.tenure.spi.Traits;
import org.jspecify.annotations.Nullable;

/** What one client has of its store: the connection, the requests, and the session. */
public abstract class SessionContext extends Context {
  public final Traits traits;
  public final StoreConnection store;
  public final StoreRequests calls;
  public final RetryGate gate;
  public final SessionKeeper sessions;

  public SessionContext(ClientConfig config, Traits traits, StoreConnection store) {
    super(config);
    this.traits = traits;
    this.store = store;
    calls = new StoreRequests(this, config.requestTimeoutNanos());
    gate = new RetryGate(this);
    sessions = new SessionKeeper(this);
  }

  /** Returns 32 hexadecimal digits from which a new session derives the ids of its entries. */
  public String newSessionId() {
    return scheduler.uniqueId();
  }

  /** A heartbeat is due: the time for periodic checks, which need no timer then. In the lane. */
  public abstract void heartbeatDue();

  /**
   * Whether a wait that timed out without an answer indicates an outage. It does not if it was
   * shorter than the request timeout and no request failed.
   */
  public boolean isOutage(long timeoutNanos, @Nullable StoreException newest) {
    return newest != null || timeoutNanos >= config.requestTimeoutNanos();
  }

  /** Ends every unanswered request, since there are no timers after the client was closed. */
  public void endRequests() {
    gate.close();
    calls.close();
  }
}
