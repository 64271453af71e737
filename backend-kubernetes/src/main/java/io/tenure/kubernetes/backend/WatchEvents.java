package io.tenure.kubernetes.backend;

import io.tenure.internal.kubernetes.Json;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The events of a watch, one JSON object in each line. Both callbacks come on threads of the HTTP
 * client, one at a time; the end is reported once, unless {@link #close()} came first.
 */
final class WatchEvents implements Flow.Subscriber<String>, AutoCloseable {
  private final Consumer<Map<String, Object>> onEvent;
  private final Runnable onEnd;
  private final AtomicBoolean over = new AtomicBoolean();
  private final CompletableFuture<Flow.Subscription> lines = new CompletableFuture<>();

  WatchEvents(Consumer<Map<String, Object>> onEvent, Runnable onEnd) {
    this.onEvent = onEvent;
    this.onEnd = onEnd;
  }

  /** Takes the request, which fails if there is no answer to read lines from. */
  void startedBy(CompletableFuture<?> request) {
    request.whenComplete(
        (answer, error) -> {
          if (error != null) {
            onError(error);
          }
        });
    lines.whenComplete(
        (subscription, closed) -> {
          if (closed != null) {
            request.cancel(true);
          }
        });
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    if (lines.complete(subscription)) {
      subscription.request(Long.MAX_VALUE);
    } else {
      subscription.cancel();
    }
  }

  @Override
  public void onNext(String line) {
    if (!over.get() && !line.isBlank()) {
      try {
        onEvent.accept(Json.parse(line));
      } catch (IllegalArgumentException e) {
        onError(e);
        close();
      }
    }
  }

  @Override
  public void onError(Throwable error) {
    onComplete();
  }

  @Override
  public void onComplete() {
    if (!over.getAndSet(true)) {
      onEnd.run();
    }
  }

  /** Ends the request. Idempotent. */
  @Override
  public void close() {
    over.set(true);
    if (!lines.completeExceptionally(new IllegalStateException("closed"))) {
      lines.thenAccept(Flow.Subscription::cancel);
    }
  }
}
