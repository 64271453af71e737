package io.tenure.benchmarks.locks;

import java.util.Arrays;
import java.util.Locale;

/** Measures whether a lock gets slower as its name is used more often. */
final class UsedName {
  private static final int SAMPLE = 1_000;

  private UsedName() {}

  /** Uses one name many times, and reports the median of the first and of the last cycles. */
  static String measure(BenchmarkStore target, int uses) throws Exception {
    long[] nanos = new long[uses];
    try (Locker locker = target.tenure().connect().call()) {
      for (int i = 0; i < SAMPLE; i++) {
        locker.cycle("warm-up");
      }
      for (int i = 0; i < uses; i++) {
        long begunNanos = System.nanoTime();
        locker.cycle("used");
        nanos[i] = System.nanoTime() - begunNanos;
      }
    }
    int sample = Math.min(SAMPLE, uses);
    return String.format(
        Locale.ROOT,
        "When one lock name was used %,d times, the median cycle took %.2f ms in the first %,d uses"
            + " and %.2f ms at the end.",
        uses,
        medianMillis(Arrays.copyOf(nanos, sample)),
        sample,
        medianMillis(Arrays.copyOfRange(nanos, uses - sample, uses)));
  }

  private static double medianMillis(long... nanos) {
    return Arrays.stream(nanos).sorted().skip(nanos.length / 2).findFirst().orElseThrow() / 1e6;
  }
}
