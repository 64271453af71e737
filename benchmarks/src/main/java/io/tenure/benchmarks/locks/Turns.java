package io.tenure.benchmarks.locks;

import io.tenure.benchmarks.locks.DatabaseLock.Client;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/// The measurements and statistics of the comparisons in which libraries take turns.
final class Turns {
  private static final AtomicLong NEXT_NAME = new AtomicLong();

  /// So many new names reach 98 % of the 1,024 buckets of a compare-and-swap store.
  private static final int FIRST_LOCKS = 4_000;

  /// Acquires and releases a lock.
  interface Cycle {
    void run(String name) throws Exception;
  }

  private Turns() {}

  /// Warms a client up for `--names=new`, because it reads each of its buckets once. It does
  /// nothing with other names, or with `--warm-up=0`.
  static void lockNewNames(Cycle client, Options options) throws Exception {
    if (!options.newNames() || options.warmUpSeconds() == 0) {
      return;
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(CasComparison.THREADS)) {
      Callable<Void> cycle =
          () -> {
            client.run(newName());
            return null;
          };
      for (Future<Void> done : threads.invokeAll(Collections.nCopies(FIRST_LOCKS, cycle))) {
        done.get();
      }
    }
  }

  /// Returns a name that no lock of this JVM has had.
  static String newName() {
    return "orders-" + NEXT_NAME.incrementAndGet();
  }

  /// Returns how often per second some threads acquire and release a lock of their own, which has a
  /// new name each time if `newNames` is set.
  static double perSecond(
      ExecutorService threads, Locker locker, int count, double seconds, boolean newNames)
      throws Exception {
    long begun = System.nanoTime();
    List<Future<Integer>> running = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String name = "name-" + i;
      running.add(
          threads.submit(() -> {
            int cycles = 0;
            do {
              locker.cycle(newNames ? newName() : name);
              cycles++;
            } while (System.nanoTime() - begun < seconds * 1e9);
            return cycles;
          }));
    }
    long cycles = 0;
    for (Future<Integer> thread : running) {
      cycles += thread.get();
    }
    return cycles * 1e9 / (System.nanoTime() - begun);
  }

  /// Returns the time from the beginning of a release until a waiting client holds the lock.
  static double handOverMillis(
      ExecutorService threads, Client holder, Client waiter, long waitMillis) throws Exception {
    AutoCloseable held = holder.acquire("passed");
    Future<Long> next =
        threads.submit(() -> {
          AutoCloseable own = waiter.acquire("passed");
          long now = System.nanoTime();
          own.close();
          return now;
        });
    Thread.sleep(waitMillis);
    long released = System.nanoTime();
    held.close();
    long granted = next.get();
    if (granted - released < 0) {
      throw new IllegalStateException("a lock had two holders");
    }
    return (granted - released) / 1e6;
  }

  /// Divides each round's figure by the other library's figure from the same round, which cancels
  /// out changes in the machine's speed between rounds.
  ///
  /// @return the ratios in ascending order
  static double[] ratios(double[] own, double[] other) {
    return IntStream.range(0, own.length).mapToDouble(i -> own[i] / other[i]).sorted().toArray();
  }

  /// Formats the median and the quartiles of the [#ratios].
  static String ratio(double[] own, double[] other) {
    double[] ratios = ratios(own, other);
    return String.format(
        Locale.ROOT,
        "%.2f (%.2f to %.2f)",
        median(ratios),
        ratios[ratios.length / 4],
        ratios[ratios.length - 1 - ratios.length / 4]);
  }

  /// Sleeps more precisely than [Thread#sleep], which rounds to milliseconds.
  static void sleepUntil(long endNanos) {
    for (long left; (left = endNanos - System.nanoTime()) > 0; ) {
      LockSupport.parkNanos(left);
    }
  }

  static double quantileMillis(List<Long> nanos, double quantile) {
    List<Long> sorted = nanos.stream().sorted().toList();
    return sorted.isEmpty() ? Double.NaN : sorted.get((int) (sorted.size() * quantile)) / 1e6;
  }

  static double median(double... figures) {
    double[] sorted = figures.clone();
    Arrays.sort(sorted);
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}
