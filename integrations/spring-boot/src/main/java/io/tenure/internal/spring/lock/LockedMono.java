package io.tenure.internal.spring.lock;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * Runs a method that returns a {@code Mono} under its lock. The class is loaded only if there is
 * such a method, because Reactor is optional.
 */
final class LockedMono {
  private LockedMono() {}

  /** Acquires the lock, and then runs the body. */
  interface Starter {
    CompletableFuture<@Nullable Object> start(LockedCall call, LockedCall.Body body);
  }

  static Object of(ProxyMethodInvocation invocation, Supplier<LockedCall> calls, Starter starter) {
    return Mono.deferContextual(
        context -> {
          LockedCall call = calls.get();
          warnAboutCallersTransaction(call.method, context);
          return Mono.fromFuture(
              starter.start(
                  call,
                  () ->
                      mono(invocation.invocableClone().proceed())
                          .contextWrite(Context.of(context).put(LockedCall.class, call))
                          .toFuture()));
        });
  }

  private static void warnAboutCallersTransaction(LockedMethod method, ContextView context) {
    if (LockInterceptors.HAS_TRANSACTIONS
        && !method.joining().suspends()
        && context.hasKey(LockTransactions.reactiveKey())) {
      method
          .warnings()
          .accept(
              "the lock is released before its caller's reactive transaction commits, so updates can be lost: put @WithLock on the method that begins the transaction");
    }
  }

  /**
   * Calls the method inside its reactive transaction, and stops the commit if the lease is lost.
   * That transaction may begin on any thread, so the call comes from Reactor's context.
   */
  static Object inner(MethodInvocation invocation) {
    return Mono.deferContextual(
        context -> {
          LockedCall call = context.get(LockedCall.class);
          try {
            return mono(call.run(((ProxyMethodInvocation) invocation).invocableClone()::proceed))
                .doOnSuccess(value -> call.ensureHeld());
          } catch (Throwable e) {
            return Mono.error(e);
          }
        });
  }

  private static Mono<?> mono(@Nullable Object work) {
    return (Mono<?>) requireNonNull(work, "the method returned null");
  }
}
