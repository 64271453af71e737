package io.tenure.internal.queue;

import io.tenure.FencingToken;
import io.tenure.Lease;
import io.tenure.LossReason;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** A lease that forwards to another one, except where it shows less of it. */
public interface LeaseView extends Lease {
  /** Returns the lease to which this view forwards. */
  Lease whole();

  /** Returns the lease behind all views. It may still be held when a view has ended. */
  static Lease unwrap(Lease lease) {
    return lease instanceof LeaseView view ? unwrap(view.whole()) : lease;
  }

  @Override
  default String name() {
    return whole().name();
  }

  @Override
  default FencingToken token() {
    return whole().token();
  }

  @Override
  default boolean isHeld() {
    return whole().isHeld();
  }

  @Override
  default Duration remaining() {
    return whole().remaining();
  }

  @Override
  default Lease ensureHeld(Duration atLeast) {
    whole().ensureHeld(atLeast);
    return this;
  }

  /**
   * Only the loss of the whole lease counts, because an application may stop all its work at a
   * loss.
   */
  @Override
  default CompletionStage<LossReason> lost() {
    return whole().lost();
  }

  @Override
  default CompletionStage<Void> releaseAsync() {
    return whole().releaseAsync();
  }

  @Override
  default void close() {
    whole().close();
  }
}
