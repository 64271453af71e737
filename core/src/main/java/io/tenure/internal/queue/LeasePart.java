package io.tenure.internal.queue;

import io.tenure.FencingToken;
import io.tenure.Lease;
import io.tenure.LossReason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Shows only some names of a lease, so that a guard checks only those. It ends with the whole
 * lease, and closing it releases all names. It is thread-safe.
 */
public record LeasePart(Lease whole, List<String> names) implements Lease {
  @Override
  public String name() {
    return String.join(Contender.Terms.SEPARATOR, names);
  }

  @Override
  public FencingToken token() {
    return whole.token();
  }

  @Override
  public boolean isHeld() {
    return whole.isHeld();
  }

  @Override
  public Duration remaining() {
    return whole.remaining();
  }

  @Override
  public Lease ensureHeld(Duration atLeast) {
    whole.ensureHeld(atLeast);
    return this;
  }

  @Override
  public CompletionStage<LossReason> lost() {
    return whole.lost();
  }

  @Override
  public CompletionStage<Void> releaseAsync() {
    return whole.releaseAsync();
  }

  @Override
  public void close() {
    whole.close();
  }

  @Override
  public String toString() {
    return whole.toString();
  }
}
