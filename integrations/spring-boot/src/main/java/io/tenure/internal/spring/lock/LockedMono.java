package io.tenure.internal.spring.lock;

import static java.util.Objects.requireNonNull;

import io.tenure.CoordinationClient;
import io.tenure.CoordinationException;
import io.tenure.Lease;
import io.tenure.internal.queue.InternalClient;
import io.tenure.spi.DaemonThread;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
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
  private final LockInterceptors locks;
  private final Supplier<CoordinationClient> client;

  LockedMono(LockInterceptors locks, Supplier<CoordinationClient> client) {
    this.locks = locks;
    this.client = client;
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

  Object outer(ProxyMethodInvocation invocation, LockedMethod method, CallNames names) {
    return Mono.deferContextual(
        context -> {
          Nesting outer = context.<Nesting>getOrEmpty(Nesting.class).orElse(new Nesting(List.of()));
          LockedCall call = apartIfSuspending(invocation, () -> outer.nest(method, names));
          if (!call.missing.isEmpty()) {
            warnAboutCallersTransaction(call.method, context);
          }
          Context inner = Context.of(context).put(Nesting.class, outer.with(call));
          return Mono.fromFuture(awaitTurnAndRun(call, () -> subscribe(invocation, call, inner)));
        });
  }

  /**
   * Continues a {@code Mono} that had to wait. Its code may block, so it must use neither the
   * client's few callback threads nor the thread of a sibling or a timer.
   */
  private void resume(Runnable next) {
    if (client.get() instanceof InternalClient callbacks) {
      callbacks.runBlocking("@WithLock", next);
    } else {
      DaemonThread.of("tenure-locked-call", next).start();
    }
  }

  /**
   * Waits for a call's turn. Inside a blocking method it waits in the calling thread, which has
   * that method's transaction and leases. Otherwise it does not block, and cancelling the result
   * ends the wait.
   */
  private CompletableFuture<@Nullable Object> awaitTurnAndRun(
      LockedCall call, LockedCall.Body body) {
    Turn turn = call.turn.orElseThrow();
    CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
    if (call.mayBlockCaller) {
      try {
        locks.awaitTurn(call, turn);
      } catch (CoordinationException e) {
        fail(call, result, e);
        return result;
      }
    }
    if (turn.hasBegun()) {
      acquireAndRun(call, body, result);
      return result;
    }
    CompletableFuture<Boolean> waiting = turn.await(call.method.waitFor()).copy();
    result.whenComplete((value, error) -> waiting.complete(false));
    waiting.thenAcceptAsync(
        hasBegun -> {
          if (hasBegun && !result.isDone()) {
            acquireAndRun(call, body, result);
          } else {
            fail(call, result, locks.noTurn(call));
          }
        },
        this::resume);
    return result;
  }

  private static void fail(LockedCall call, CompletableFuture<?> result, Throwable error) {
    call.releaseAsync();
    result.completeExceptionally(error);
  }

  private void run(
      LockedCall call, LockedCall.Body body, CompletableFuture<@Nullable Object> result) {
    call.runAsync(body, this::resume)
        .whenComplete((value, failure) -> LockedCall.complete(result, value, failure));
  }

  /**
   * Acquires the lock without blocking, and then runs the method. Cancelling the result before the
   * grant withdraws the request.
   */
  private void acquireAndRun(
      LockedCall call, LockedCall.Body body, CompletableFuture<@Nullable Object> result) {
    if (call.missing.isEmpty()) {
      run(call, body, result);
      return;
    }
    CompletableFuture<Optional<Lease>> request;
    AtomicBoolean unanswered = new AtomicBoolean();
    try {
      request = locks.lock(call, unanswered).tryAcquireAsync(call.method.waitFor());
    } catch (RuntimeException e) {
      fail(call, result, e);
      return;
    }
    result.whenComplete((value, error) -> request.cancel(false));
    request.whenCompleteAsync(
        (lease, error) -> {
          if (error == null) {
            lease.ifPresent(call::acquired);
          }
          if (error == null && lease.isPresent() && !result.isDone()) {
            run(call, body, result);
          } else {
            fail(call, result, error == null ? locks.notAcquired(call, unanswered.get()) : error);
          }
        },
        this::resume);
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
