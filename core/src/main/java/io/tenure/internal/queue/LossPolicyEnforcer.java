package io.tenure.internal.queue;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tenure.FencingToken;
import io.tenure.LossPolicy;
import io.tenure.LossReason;
import io.tenure.spi.ClientLog;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Applies the loss policy of one lease, to the process or to the thread that holds it. */
final class LossPolicyEnforcer {
  private static final ClientLog log = ClientLog.of("io.tenure.LossPolicyEnforcer");

  private static final long MAX_FLUSH_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Without state, so that all leases can have the same one. */
  private static final LossPolicyEnforcer REPORT = new LossPolicyEnforcer(LossPolicy.report(), 0);

  private final LossPolicy policy;
  private final long flushNanos;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private @Nullable Thread thread;

  @GuardedBy("lock")
  private boolean lost;

  /**
   * Returns the enforcer of one lease.
   *
   * @param marginNanos how long before the store's expiry a loss is noticed
   */
  static LossPolicyEnforcer of(LossPolicy policy, long marginNanos) {
    return policy == LossPolicy.report() ? REPORT : new LossPolicyEnforcer(policy, marginNanos);
  }

  private LossPolicyEnforcer(LossPolicy policy, long marginNanos) {
    this.policy = policy;
    // A logger that blocks must not keep the process alive until the next grant.
    this.flushNanos = Math.min(marginNanos / 2, MAX_FLUSH_NANOS);
  }

  /** From now on a loss interrupts this thread; immediately if the lease is already lost. */
  void enter(Thread user) {
    if (!interrupts()) {
      return;
    }
    lock.lock();
    try {
      thread = user;
      if (lost) {
        interruptThread();
      }
    } finally {
      lock.unlock();
    }
  }

  /** From now on the thread is not interrupted. */
  void exit() {
    if (!interrupts()) {
      return;
    }
    lock.lock();
    try {
      thread = null;
    } finally {
      lock.unlock();
    }
  }

  /** Like {@link #exit()}, if it is that thread's. */
  void exit(@Nullable Thread user) {
    if (!interrupts()) {
      return;
    }
    lock.lock();
    try {
      if (thread == user) {
        thread = null;
      }
    } finally {
      lock.unlock();
    }
  }

  void lost(String name, FencingToken token, LossReason why) {
    if (policy instanceof LossPolicy.HaltProcess halt) {
      if (why == LossReason.CLIENT_CLOSED) {
        // This process has closed the client and shuts down by itself.
        return;
      }
      halt(halt, name, token, why);
    } else if (interrupts()) {
      interrupt();
    }
  }

  private boolean interrupts() {
    return policy == LossPolicy.InterruptScope.INSTANCE;
  }

  /** Interrupts under the lock, since the thread must not be interrupted once it has left. */
  private void interrupt() {
    lock.lock();
    try {
      lost = true;
      interruptThread();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void interruptThread() {
    if (thread != null) {
      thread.interrupt();
      thread = null;
    }
  }

  /** Halts the process, whether or not its log and standard error can be written to. */
  private void halt(LossPolicy.HaltProcess halt, String name, FencingToken token, LossReason why) {
    try {
      log.error("halting: the lease on '{}' (token {}) was lost: {}", name, token, why);
      ClientLog.write(() -> System.err.println(halt.message()));
      // An earlier interrupt would end the waiting.
      Thread.interrupted();
      ClientLog.flush(flushNanos);
    } finally {
      Runtime.getRuntime().halt(halt.exitCode());
    }
  }
}
