package io.tenure.testkit.chaos;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/** An endless series of faults, determined by the seed: each kind once, then each again. */
final class FaultPlan {
  private final Random random;
  private final Deque<FaultKind> round = new ArrayDeque<>();

  FaultPlan(long seed) {
    random = new Random(seed);
  }

  PlannedFault next() {
    if (round.isEmpty()) {
      List<FaultKind> kinds = new ArrayList<>(List.of(FaultKind.values()));
      Collections.shuffle(kinds, random);
      round.addAll(kinds);
    }
    return new PlannedFault(
        round.remove(), random.nextBoolean(), random.nextInt(1 << 16), random.nextDouble());
  }
}
