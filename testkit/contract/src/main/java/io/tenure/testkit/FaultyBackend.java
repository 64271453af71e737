package io.tenure.testkit;

import io.tenure.spi.Backend;
import io.tenure.spi.ClientSpec;
import io.tenure.spi.StoreConnection;
import io.tenure.spi.Traits;

/**
 * Any backend, with faults that a test has scripted, and counts of what was asked of it.
 *
 * <pre>{@code
 * var faulty = FaultyBackend.around(backend);
 * faulty.next(StoreCall.ENQUEUE).loseAnswer();
 * }</pre>
 *
 * <p>{@link #cutOff} takes the client's own calls away from the store. A store client that keeps
 * its session alive by itself, as ZooKeeper's does, has to be cut off at its socket: see {@link
 * Link}. Thread-safe.
 */
public final class FaultyBackend implements Backend {
  private final Backend real;
  private final CallInterceptor interceptor = new CallInterceptor();

  private FaultyBackend(Backend real) {
    this.real = real;
  }

  /**
   * Wraps a backend.
   *
   * @param real handles the calls that are made
   * @return the backend to give to a client
   */
  public static FaultyBackend around(Backend real) {
    return new FaultyBackend(real);
  }

  /**
   * Scripts the next call of a kind that has no fault yet: two faults in a row affect two calls.
   *
   * @param call the kind
   * @return sets the fault
   */
  public NextCall next(StoreCall call) {
    return new NextCall(fault -> interceptor.next(call, fault));
  }

  /**
   * Scripts every call of a kind from now on, after those with {@link #next}.
   *
   * @param call the kind
   * @return sets the fault
   */
  public NextCall each(StoreCall call) {
    return new NextCall(fault -> interceptor.each(call, fault));
  }

  /** Cancels every scripted fault that has not happened. */
  public void clear() {
    interceptor.clear();
  }

  /**
   * Returns how many faults from {@link #next} have not happened yet, so that a test can check that
   * its fault took place.
   *
   * @param call the kind
   * @return zero if all of them have
   */
  public int pending(StoreCall call) {
    return interceptor.pending(call);
  }

  /**
   * Cuts the client off: its calls no longer reach the store, and no answer, departure or view
   * reaches it.
   */
  public void cutOff() {
    interceptor.cut();
  }

  /**
   * Ends {@link #cutOff}: dropped calls fail as unknown, and every open watch as disrupted. Does
   * nothing if the client is not cut off.
   */
  public void heal() {
    interceptor.heal();
  }

  /** Ends every open watch as a lost connection does. */
  public void disruptWatches() {
    interceptor.disruptWatches();
  }

  /**
   * Counts the calls that the client made, including failed ones.
   *
   * @param call the kind
   * @return the number since the beginning
   */
  public long calls(StoreCall call) {
    return interceptor.count(call);
  }

  /**
   * Counts the departures that were reported to the client.
   *
   * @return the number since the beginning
   */
  public long wakeUps() {
    return interceptor.wakeUps();
  }

  /**
   * Counts the client's open watches, on entries and on queues.
   *
   * @return the current number
   */
  public int openWatches() {
    return interceptor.openWatches();
  }

  @Override
  public Traits traits() {
    return real.traits();
  }

  @Override
  public StoreConnection open(ClientSpec spec) {
    return new FaultyConnection(interceptor, real.open(spec));
  }
}
