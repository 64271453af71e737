package io.tenure.kubernetes.backend;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;

/** Notices that the cluster has lost history, by the versions in the API server's answers. */
final class RegressionDetector {
  private final Runnable onLoss;

  @GuardedBy("this")
  private Epoch epoch = new Epoch();

  @GuardedBy("this")
  private long greatest;

  /**
   * What was known when a request was sent.
   *
   * @param epoch the present one then
   * @param version every write from then on has a greater one
   */
  record Mark(Epoch epoch, long version) {}

  /**
   * Begins with nothing known.
   *
   * @param onLoss called at a loss, before the epoch's end is reported
   */
  RegressionDetector(Runnable onLoss) {
    this.onLoss = onLoss;
  }

  synchronized Mark mark() {
    return new Mark(epoch, greatest);
  }

  /**
   * Takes the version that an answer has.
   *
   * @param least the answer's is not smaller, unless history was lost after the mark
   * @throws StoreException if it was, here or in another answer
   */
  void check(Mark mark, long least, long version) {
    boolean isNews;
    synchronized (this) {
      if (mark.epoch() == epoch && version >= least) {
        greatest = Math.max(greatest, version);
        return;
      }
      isNews = mark.epoch() == epoch;
      if (isNews) {
        epoch = new Epoch();
        greatest = version;
      }
    }
    StoreException lost =
        new StoreException(
            Outcome.STORE_REGRESSED,
            "the cluster's etcd was restored or replaced: the API server is at version "
                + version
                + ", and has been at "
                + Math.max(least, mark.version()));
    if (isNews) {
      onLoss.run();
      mark.epoch().end().complete(lost);
    }
    throw mark.epoch().end().getNow(lost);
  }

  /**
   * Begins a new epoch, because the store's Lease was replaced by an older copy.
   *
   * @return reports the end of the former epoch; run it without holding a lock
   */
  synchronized Runnable overwritten(String lease, String annotation) {
    Epoch former = epoch;
    epoch = new Epoch();
    String evidence =
        "the Lease %s was overwritten with an older copy: its annotation %s has gone back"
            .formatted(lease, annotation);
    return () -> former.end().complete(new StoreException(Outcome.STORE_REGRESSED, evidence));
  }

  /** Tells whether no history was lost since an epoch began. */
  synchronized boolean isCurrent(Epoch other) {
    return epoch == other;
  }
}
