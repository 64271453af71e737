package io.tenure.testkit.sim;

import io.tenure.spi.QueueName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The times between a holder and the next one, for each queue. */
final class HandoverGaps {
  /** A time without a holder, and the lease that had ended before. */
  record Gap(EntryKey before, long nanos) {}

  private record End(EntryKey key, long atNanos) {}

  private final Map<QueueName, End> ends = new HashMap<>();
  private final List<Gap> gaps = new ArrayList<>();

  void ended(EntryKey key, long atNanos) {
    ends.put(key.queue(), new End(key, atNanos));
  }

  void granted(EntryKey key, long atNanos) {
    End end = ends.remove(key.queue());
    if (end != null) {
      gaps.add(new Gap(end.key(), atNanos - end.atNanos()));
    }
  }

  /** All completed gaps, in order. */
  List<Gap> all() {
    return List.copyOf(gaps);
  }
}
