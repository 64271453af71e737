package io.tenure.inmemory;

import io.tenure.Subscription;
import io.tenure.spi.Detail;
import io.tenure.spi.QueueName;
import io.tenure.spi.QueueView;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A watch on a queue. An event only says that something changed. The view is taken at the time of
 * delivery, so several quick changes result in a single view.
 */
final class MemoryWatch implements Subscription {
  private final MemoryConnection owner;
  private final QueueName queue;
  private final Detail detail;
  private final Consumer<QueueView> onView;

  /** Guarded by the store's lock. */
  private boolean deliveryPending;

  MemoryWatch(MemoryConnection owner, QueueName queue, Detail detail, Consumer<QueueView> onView) {
    this.owner = owner;
    this.queue = queue;
    this.detail = detail;
    this.onView = onView;
  }

  MemoryConnection owner() {
    return owner;
  }

  /**
   * Returns whether a change of a queue concerns this watch. That is the case if this watch is on
   * that queue, and its views have at least the {@link Detail} in which the change is visible.
   */
  boolean shows(QueueName changed, Detail least) {
    return queue.equals(changed) && detail.compareTo(least) >= 0;
  }

  /**
   * Delivers a new view, unless a delivery is already pending. The caller must hold the store's
   * lock.
   */
  void changed() {
    if (!deliveryPending) {
      deliveryPending = true;
      owner.store().emit(this::show);
    }
  }

  private void show() {
    InMemoryStore store = owner.store();
    store
        .apply(
            model -> {
              deliveryPending = false;
              return store.watches().contains(this)
                  ? Optional.of(model.view(queue, detail))
                  : Optional.<QueueView>empty();
            })
        .ifPresent(onView);
  }

  @Override
  public void close() {
    owner.store().run(model -> owner.store().watches().remove(this));
  }
}
