package io.tenure.internal.execution;

import io.tenure.spi.ClientLog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;

/**
 * Starts the JDK's timer thread for the delays of {@link CompletableFuture} without leaking a class
 * loader.
 *
 * <p>That thread never ends, and it retains the class loaders of the thread that uses it first. If
 * they belong to an application that is undeployed or restarted in a running JVM, all the
 * application's classes stay in memory.
 */
public final class JdkTimer {
  private static final ClientLog log = ClientLog.of("io.tenure.JdkTimer");
  private static final long MAX_START_MILLIS = 1_000;

  private JdkTimer() {}

  /** Starts the timer thread from a thread of the common pool, unless it is already running. */
  public static void start() {
    CountDownLatch started = new CountDownLatch(1);
    CompletableFuture<Void> begin = new CompletableFuture<>();
    begin
        // The common pool is wrapped in a lambda. If it were passed directly, CompletableFuture
        // would ignore it on a machine with few cores, and start a new thread instead.
        .thenRunAsync(() -> {}, task -> ForkJoinPool.commonPool().execute(task))
        .thenRunAsync(
            started::countDown,
            CompletableFuture.delayedExecutor(1, TimeUnit.NANOSECONDS, Runnable::run));
    begin.complete(null);
    try {
      if (!started.await(MAX_START_MILLIS, TimeUnit.MILLISECONDS)) {
        log.debug("the common pool is busy, so the JDK's timer may keep this class loader");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
