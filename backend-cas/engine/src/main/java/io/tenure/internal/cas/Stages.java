package io.tenure.internal.cas;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Helpers for completion stages. */
final class Stages {
  private Stages() {}

  /** Passes the result or the failure of a stage to callbacks that do not throw. */
  @SuppressWarnings("FutureReturnValueIgnored") // The callbacks receive every outcome.
  static <T> void whenDone(CompletionStage<T> stage, Consumer<T> done, Consumer<Throwable> failed) {
    stage.handle(
        (value, thrown) -> {
          if (thrown == null) {
            done.accept(value);
          } else {
            boolean isWrapped = thrown instanceof CompletionException && thrown.getCause() != null;
            failed.accept(isWrapped ? requireNonNull(thrown.getCause()) : thrown);
          }
          return true;
        });
  }

  /** Runs a task when a stage has ended in any way. */
  static void afterwards(CompletionStage<?> stage, Runnable task) {
    whenDone(stage, value -> task.run(), thrown -> task.run());
  }

  /** Completes when all stages have completed, and fails if any of them has failed. */
  static CompletableFuture<Boolean> all(List<? extends CompletableFuture<?>> stages) {
    return CompletableFuture.allOf(stages.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> true);
  }
}
