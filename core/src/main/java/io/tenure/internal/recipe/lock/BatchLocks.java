package io.tenure.internal.recipe.lock;

import io.tenure.CoordinationClient;
import io.tenure.DistributedLock;
import io.tenure.internal.execution.Names;
import java.util.List;

/**
 * A client that can lock more names together than {@link CoordinationClient#lockAll}, if its store
 * allows that.
 */
public interface BatchLocks {
  /** The limit of {@code lockAll}, which every store supports. */
  int MAX_NAMES = 16;

  /** The limit on a store that {@linkplain io.tenure.spi.Backend#takesLargeBatches takes more}. */
  int MAX_NAMES_IN_LARGE_BATCH = 64;

  /** Returns which of the two limits applies to this client's store. */
  int maxNames();

  /** Like {@code lockAll}, for up to {@link #maxNames} names. */
  DistributedLock lockBatch(List<String> names);

  /** Tells whether a lock can have this name. */
  static boolean isName(String text) {
    try {
      Names.segment(text, "a lock's name");
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
