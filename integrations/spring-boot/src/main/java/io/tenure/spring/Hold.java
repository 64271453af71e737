package io.tenure.spring;

import io.tenure.Lease;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** A lease that calls and transactions share. The last of them releases it. Thread-safe. */
final class Hold {
  final Lease lease;
  final List<String> names;

  /** How many holders the lease tolerates. */
  final int holders;

  private final AtomicInteger users = new AtomicInteger(1);

  Hold(Lease lease, List<String> names, int holders) {
    this.lease = lease;
    this.names = names;
    this.holders = holders;
  }

  Hold retain() {
    users.incrementAndGet();
    return this;
  }

  /** Blocks until the store has answered, so that the next call finds the lock free. */
  void release() {
    if (users.decrementAndGet() == 0) {
      lease.close();
    }
  }

  CompletableFuture<Void> releaseAsync() {
    return users.decrementAndGet() == 0
        ? lease.releaseAsync().toCompletableFuture()
        : CompletableFuture.completedFuture(null);
  }
}
