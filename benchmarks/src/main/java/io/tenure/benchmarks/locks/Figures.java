package io.tenure.benchmarks.locks;

import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The cost of cycles of acquire and release.
 *
 * @param perSecond cycles per second, over all threads
 * @param cpuMicros CPU time of the client's process per cycle
 * @param requests requests that the server received per cycle
 * @param writes quorum writes per cycle
 */
record Figures(double perSecond, double cpuMicros, double requests, double writes) {
  /** Returns the median of each figure separately. */
  static Figures median(List<Figures> rounds) {
    return new Figures(
        median(rounds, Figures::perSecond),
        median(rounds, Figures::cpuMicros),
        median(rounds, Figures::requests),
        median(rounds, Figures::writes));
  }

  private static double median(List<Figures> rounds, ToDoubleFunction<Figures> figure) {
    double[] sorted = rounds.stream().mapToDouble(figure).sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }

  /** Returns the largest deviation of a round from the median, as a fraction of the median. */
  static double spread(List<Figures> rounds) {
    double middle = median(rounds).perSecond();
    return rounds.stream()
        .mapToDouble(round -> Math.abs(round.perSecond() / middle - 1))
        .max()
        .orElse(0);
  }
}
