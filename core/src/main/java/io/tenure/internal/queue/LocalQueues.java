package io.tenure.internal.queue;

import io.tenure.Lease;
import io.tenure.internal.execution.ClientResource;
import io.tenure.spi.QueueName;
import io.tenure.spi.Ticker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The queues of contenders inside one client. A contender enters the store's queue only when the
 * {@link GrantRule} would allow it to hold together with this client's earlier ones, so no entry in
 * the store waits for its own client. Belongs to the lane, except the count.
 */
public final class LocalQueues implements ClientResource {
  private final Map<QueueName, LocalQueue<Contender>> queues = new HashMap<>();
  private final Ticker ticker;
  private final AtomicInteger size = new AtomicInteger();

  LocalQueues(Ticker ticker) {
    this.ticker = ticker;
  }

  /** How many contenders there are, those with a lease included. */
  public int size() {
    return size.get();
  }

  private List<Contender> all() {
    return queues.values().stream().flatMap(LocalQueue::contenders).distinct().toList();
  }

  public List<Lease> leases() {
    return all().stream()
        .flatMap(contender -> contender.lease().stream())
        .filter(Lease::isHeld)
        .toList();
  }

  /** Whether contenders of this client would block another one. */
  public boolean isBusy(Contender.Terms terms) {
    return terms.queues().stream()
        .map(queues::get)
        .anyMatch(queue -> queue != null && queue.blocks(terms.kind()));
  }

  /** Adds a contender. It enters the store as soon as it has passed the queues of all its names. */
  void enter(Contender contender) {
    size.incrementAndGet();
    for (QueueName name : contender.terms.queues()) {
      queues.computeIfAbsent(name, any -> new LocalQueue<>()).add(contender);
    }
  }

  /** A contender holds now, which makes room for the next reader. */
  void granted(Contender contender, long nowNanos) {
    for (QueueName name : contender.terms.queues()) {
      LocalQueue<Contender> queue = queues.get(name);
      if (queue != null) {
        queue.moved(nowNanos);
        queue.advance();
      }
    }
  }

  /** Removes a contender; does nothing the second time. */
  void leave(Contender contender) {
    List<LocalQueue<Contender>> left = new ArrayList<>();
    for (QueueName name : contender.terms.queues()) {
      LocalQueue<Contender> queue = queues.get(name);
      if (queue != null && queue.remove(contender)) {
        left.add(queue);
        if (queue.isEmpty()) {
          queues.remove(name);
        } else if (contender.isHolding()) {
          queue.moved(ticker.read());
        }
      }
    }
    if (!left.isEmpty()) {
      size.decrementAndGet();
    }
    left.forEach(LocalQueue::advance);
  }

  /**
   * Returns the contenders that wait for a holder of this client in a queue that has not moved for
   * this time. Each standstill is reported once.
   */
  public List<Contender> waitingLongerThan(long nanos) {
    long nowNanos = ticker.read();
    return queues.values().stream()
        .flatMap(queue -> queue.stalled(nowNanos, nanos).stream())
        .distinct()
        .toList();
  }

  /** Nothing to drain, but a waiting call must not be granted a lease any more. */
  @Override
  public CompletableFuture<Void> drain() {
    all().stream().filter(contender -> !contender.isHolding()).forEach(Contender::clientClosing);
    return ClientResource.super.drain();
  }

  @Override
  public void clientClosing() {
    all().forEach(Contender::clientClosing);
  }
}
