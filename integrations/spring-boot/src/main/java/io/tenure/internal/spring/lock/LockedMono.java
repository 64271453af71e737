package io.tenure.internal.spring.lock;

import static java.util.Objects.requireNonNull;

import io.tenure.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.KotlinDetector;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * Runs a method that returns a {@code Mono} under its lock. The class is loaded only if there is
 * such a method, because Reactor is optional.
 */
final class LockedMono {
  private LockedMono() {}

  /** Waits for the turn and the lock, and then runs the body. */
  interface Starter {
    CompletableFuture<@Nullable Object> start(LockedCall call, LockedCall.Body body);
  }

  /** The locked calls that enclose a subscription, with the innermost last. */
  private record Nesting(List<LockedCall> calls) {
    Nesting with(LockedCall call) {
      return new Nesting(Stream.concat(calls.stream(), Stream.of(call)).toList());
    }

    LockedCall innermost() {
      return calls.get(calls.size() - 1);
    }

    /** Creates a call that shares the leases of those calls that are still running. */
    LockedCall nest(LockedMethod method, CallNames names) {
      if (calls.isEmpty()) {
        return new LockedCall(method, names, List.of(), List.of());
      }
      List<Turn> turns = calls.stream().map(caller -> caller.turn.orElseThrow()).toList();
      List<Hold> lent = new ArrayList<>();
      try {
        synchronized (calls.get(0)) {
          calls.stream()
              .filter(caller -> !caller.turn.orElseThrow().isOver())
              .flatMap(caller -> caller.holds().stream())
              // A permit stands for one running call, and a further one can get its own.
              .filter(hold -> !(hold.isPermit() && Turn.isTakenBeside(hold, turns)))
              .filter(Hold::tryRetain)
              .forEach(lent::add);
          return new LockedCall(method, names, lent, turns);
        }
      } finally {
        lent.forEach(Hold::releaseAsync);
      }
    }
  }

  static Object of(
      ProxyMethodInvocation invocation, LockedMethod method, CallNames names, Starter starter) {
    return Mono.deferContextual(
        context -> {
          Nesting outer = context.<Nesting>getOrEmpty(Nesting.class).orElse(new Nesting(List.of()));
          LockedCall call = apartIfSuspending(invocation, () -> outer.nest(method, names));
          if (!call.missing.isEmpty()) {
            warnAboutCallersTransaction(call.method, context);
          }
          Context inner = Context.of(context).put(Nesting.class, outer.with(call));
          return Mono.fromFuture(starter.start(call, () -> subscribe(invocation, call, inner)));
        });
  }

  private static CompletableFuture<?> subscribe(
      ProxyMethodInvocation invocation, LockedCall call, Context context) throws Throwable {
    Mono<?> work =
        mono(invocation.invocableClone().proceed())
            .contextWrite(context.put(Lease.class, call.lease()));
    return apartIfSuspending(invocation, work::toFuture);
  }

  /**
   * A coroutine shares leases only through its context. The stack says nothing about its caller,
   * because an unconfined coroutine runs on the stack of whatever code has woken it.
   */
  private static <T> T apartIfSuspending(MethodInvocation invocation, Supplier<T> step) {
    return KotlinDetector.isSuspendingFunction(invocation.getMethod())
        ? LockedCall.apartFromStack(step)
        : step.get();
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
          LockedCall call = context.get(Nesting.class).innermost();
          // An exception in doOnSuccess would cancel the source first. A CompletionStage may refuse
          // that, and the error would then never arrive.
          Mono<Object> check = Mono.fromRunnable(call::ensureHeld);
          try {
            return mono(call.run(((ProxyMethodInvocation) invocation).invocableClone()::proceed))
                .<Object>flatMap(check::thenReturn)
                .switchIfEmpty(check);
          } catch (Throwable e) {
            return Mono.error(e);
          }
        });
  }

  private static Mono<?> mono(@Nullable Object work) {
    return (Mono<?>) requireNonNull(work, "the method returned null");
  }
}
