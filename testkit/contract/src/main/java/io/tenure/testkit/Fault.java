package io.tenure.testkit;

import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The handling of one call: whether it reaches the store, and what its caller receives. */
interface Fault {
  /**
   * Makes the call or drops it.
   *
   * @return what the caller receives
   */
  <T extends @Nullable Object> CompletionStage<T> apply(
      StoreCall call, Supplier<CompletionStage<T>> request);

  /** No fault: the call is made and answered. */
  record None() implements Fault {
    @Override
    public <T extends @Nullable Object> CompletionStage<T> apply(
        StoreCall call, Supplier<CompletionStage<T>> request) {
      return request.get();
    }
  }

  /** The call is made, and its answer is lost: it fails as unknown. */
  record AnswerLost() implements Fault {
    @Override
    public <T extends @Nullable Object> CompletionStage<T> apply(
        StoreCall call, Supplier<CompletionStage<T>> request) {
      CompletableFuture<T> answer = new CompletableFuture<>();
      request
          .get()
          .whenComplete(
              (value, error) ->
                  answer.completeExceptionally(
                      new StoreException(Outcome.UNKNOWN, "the answer to " + call + " was lost")));
      return answer;
    }
  }

  /** The call is made, and never completes. */
  record NeverAnswered() implements Fault {
    @Override
    public <T extends @Nullable Object> CompletionStage<T> apply(
        StoreCall call, Supplier<CompletionStage<T>> request) {
      CompletableFuture<T> never = new CompletableFuture<>();
      // The result is never read: the caller's stage stays incomplete.
      CompletionStage<T> answer = request.get();
      return answer.handle((value, error) -> never).thenCompose(open -> open);
    }
  }

  /** The call is not made, and fails with any outcome, true or not. */
  record Failing(Outcome outcome) implements Fault {
    @Override
    public <T extends @Nullable Object> CompletionStage<T> apply(
        StoreCall call, Supplier<CompletionStage<T>> request) {
      return CompletableFuture.failedFuture(
          new StoreException(outcome, call + " was made to fail: " + outcome));
    }
  }

  /** The call is made, and its answer is held until the test delivers it. */
  record AnswerHeld(HeldAnswer held) implements Fault {
    @Override
    public <T extends @Nullable Object> CompletionStage<T> apply(
        StoreCall call, Supplier<CompletionStage<T>> request) {
      return held.hold(request.get());
    }
  }

  /** The call is held until the test delivers it. */
  record CallHeld(HeldCall held) implements Fault {
    @Override
    public <T extends @Nullable Object> CompletionStage<T> apply(
        StoreCall call, Supplier<CompletionStage<T>> request) {
      return held.hold(request);
    }
  }
}
