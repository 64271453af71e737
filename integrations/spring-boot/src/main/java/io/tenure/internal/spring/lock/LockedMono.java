package io.tenure.internal.spring.lock;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * Runs a method that returns a {@code Mono} under its lock. The class is loaded only if there is
 * such a method, because Reactor is optional.
 */
final class LockedMono {
  private LockedMono() {}

  /** Acquires the lock, and then runs the body. */
  interface Starter {
    CompletableFuture<@Nullable Object> start(LockedCall.Body body);
  }

  static Object of(ProxyMethodInvocation invocation, Starter starter) {
    return Mono.deferContextual(
        context ->
            Mono.fromFuture(
                starter.start(() -> subscribe(invocation.invocableClone().proceed(), context))));
  }

  private static CompletableFuture<?> subscribe(@Nullable Object work, ContextView context) {
    return ((Mono<?>) requireNonNull(work, "the method returned null"))
        .contextWrite(context)
        .toFuture();
  }
}
