package io.tenure.drills;

import java.time.Duration;
import java.util.List;

/**
 * The times without a leader, or without any grant, each time that the same fault happened.
 *
 * @param store the store's name
 * @param ttl the TTL of the replicas' sessions
 * @param what the fault
 * @param lengths the duration of each outage
 */
record Outages(String store, Duration ttl, String what, List<Duration> lengths) {
  private static final double DAY_NANOS = Duration.ofDays(1).toNanos();

  Outages {
    if (lengths.isEmpty()) {
      throw new IllegalArgumentException("nothing was measured of '" + what + "'");
    }
    lengths = lengths.stream().sorted().toList();
  }

  Duration min() {
    return lengths.get(0);
  }

  /** The middle value; the mean of the two in the middle if their number is even. */
  Duration median() {
    Duration lower = lengths.get((lengths.size() - 1) / 2);
    return lower.plus(lengths.get(lengths.size() / 2)).dividedBy(2);
  }

  Duration max() {
    return lengths.get(lengths.size() - 1);
  }

  /** The fraction of a day with a leader, if there is one such outage a day. */
  static double availability(Duration onceADay) {
    return 1 - onceADay.toNanos() / DAY_NANOS;
  }

  /** The number of leading nines of that fraction: 4 for 99.995 %. */
  static int nines(Duration onceADay) {
    return (int) Math.floor(-Math.log10(onceADay.toNanos() / DAY_NANOS));
  }
}
