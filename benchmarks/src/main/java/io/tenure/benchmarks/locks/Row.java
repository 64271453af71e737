package io.tenure.benchmarks.locks;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A line of a store's table: one scenario, with the median of each lock.
 *
 * @param rounds the results of each lock that takes part
 */
record Row(Scenario scenario, Map<LockImplementation, List<Figures>> rounds) {
  static String header(List<LockImplementation> locks) {
    return locks.stream().map(LockImplementation::name).collect(joining(" | ", "| | ", " |\n"))
        + "|---|"
        + "--:|".repeat(locks.size())
        + "\n";
  }

  String line(List<LockImplementation> locks) {
    return locks.stream()
        .map(lock -> cell(rounds.getOrDefault(lock, List.of())))
        .collect(joining(" | ", "| " + scenario.title + " | ", " |\n"));
  }

  private static String cell(List<Figures> rounds) {
    if (rounds.isEmpty()) {
      return "–";
    }
    Figures median = Figures.median(rounds);
    return String.format(Locale.ROOT, "%,.0f (%,.0f µs)", median.perSecond(), median.cpuMicros());
  }

  /**
   * Returns the largest deviation of a round from its lock's median, as a fraction of that median.
   */
  double spread() {
    return rounds.values().stream().mapToDouble(Figures::spread).max().orElse(0);
  }
}
