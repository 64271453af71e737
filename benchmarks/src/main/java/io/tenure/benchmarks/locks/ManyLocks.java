package io.tenure.benchmarks.locks;

import io.tenure.CoordinationClient;
import io.tenure.Lease;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Measures the cost of holding many locks in one client. */
final class ManyLocks {
  /**
   * How long to wait after acquiring the locks before memory and idle requests are measured. The
   * client starts watching its held locks only after the next heartbeats, and the measurement must
   * include those watches.
   */
  private static final long SETTLING_SECONDS = 15;

  private static final long IDLE_SECONDS = 5;

  /** The number of locks for the warm-up, which is enough to start all threads and connections. */
  private static final int WARM_UP_LOCKS = 100;

  private ManyLocks() {}

  /** Acquires many locks at once, holds them for a while, and closes the client. */
  static String measure(BenchmarkStore target, int count) throws Exception {
    // A first client allocates what the JVM needs only once, such as buffers, so that this memory
    // is not attributed to the locks.
    try (CoordinationClient other = target.client()) {
      acquire(other, "other-", count);
    }
    int threadsBefore = Thread.activeCount();
    CoordinationClient client = target.client();
    acquire(client, "first-", WARM_UP_LOCKS).forEach(Lease::close);
    long heapBefore = usedHeap();
    long begunNanos = System.nanoTime();
    List<Lease> leases;
    try {
      leases = acquire(client, "many-", count);
    } catch (CompletionException e) {
      client.close();
      return String.format(
          Locale.ROOT, "One client failed to acquire %,d locks at once: %s", count, e.getMessage());
    }
    double acquireSeconds = secondsSince(begunNanos);
    int threads = Thread.activeCount() - threadsBefore;
    TimeUnit.SECONDS.sleep(SETTLING_SECONDS);
    long heapPerLock = (usedHeap() - heapBefore) / count;
    long requests = target.counts().read().requests();
    TimeUnit.SECONDS.sleep(IDLE_SECONDS);
    double idle = (target.counts().read().requests() - requests) / (double) IDLE_SECONDS;
    long closingNanos = System.nanoTime();
    client.close();
    return String.format(
        Locale.ROOT,
        "One client acquired %,d locks in %.1f s. Each held lock took %,d bytes of heap, and the"
            + " JVM had %d more threads. While the client held the locks, it sent %.1f requests per"
            + " second. Closing the client took %.1f s.",
        leases.size(),
        acquireSeconds,
        heapPerLock,
        threads,
        idle,
        secondsSince(closingNanos));
  }

  private static List<Lease> acquire(CoordinationClient client, String prefix, int count) {
    List<CompletableFuture<Lease>> calls =
        IntStream.range(0, count).mapToObj(i -> client.lock(prefix + i).acquireAsync()).toList();
    return calls.stream().map(CompletableFuture::join).toList();
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private static long usedHeap() throws InterruptedException {
    for (int i = 0; i < 3; i++) {
      System.gc();
      TimeUnit.MILLISECONDS.sleep(100);
    }
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
