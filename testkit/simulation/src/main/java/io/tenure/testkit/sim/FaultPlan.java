package io.tenure.testkit.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** Draws the faults of a schedule: first a mix of kinds, then some faults of that mix. */
final class FaultPlan {
  private static final int MOST = 14;

  private FaultPlan() {}

  static List<PlannedFault> draw(
      SplittableRandom random, Set<FaultKind> allowed, int slots, Duration until) {
    // Each seed excludes half of the kinds, so that rare ones have an effect.
    List<FaultKind> mix =
        new ArrayList<>(allowed.stream().sorted().filter(kind -> random.nextBoolean()).toList());
    // With a wrong clock, little can be promised: most seeds have none.
    if (random.nextInt(4) > 0 && FaultKind.withinAssumptions().stream().anyMatch(mix::contains)) {
      mix.retainAll(FaultKind.withinAssumptions());
    }
    if (mix.isEmpty()) {
      mix.addAll(allowed);
    }
    int count = random.nextInt(MOST + 1);
    // Faults of single processes rarely combine unless they affect the same one, so most of them
    // do.
    int victim = random.nextInt(slots);
    List<PlannedFault> faults = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      faults.add(one(random, mix.get(random.nextInt(mix.size())), slots, victim, until));
    }
    faults.sort(Comparator.comparing(PlannedFault::at));
    return faults;
  }

  private static PlannedFault one(
      SplittableRandom random, FaultKind kind, int slots, int victim, Duration until) {
    long atNanos = random.nextLong(until.toNanos());
    // Mostly short, sometimes longer than any TTL.
    double length = Math.pow(random.nextDouble(), 2) * 40e9 + 1e6;
    long lastsNanos = Math.min((long) length, until.toNanos() - atNanos);
    return new PlannedFault(
        kind,
        Duration.ofNanos(atNanos),
        Duration.ofNanos(lastsNanos),
        random.nextInt(5) < 3 ? victim : random.nextInt(slots),
        random.nextDouble());
  }
}
