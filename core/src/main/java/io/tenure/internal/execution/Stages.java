package io.tenure.internal.execution;

import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Attaches callbacks to completion stages. */
public final class Stages {
  private Stages() {}

  /**
   * Runs a callback when a stage completes. The callback runs in the completing thread, or
   * immediately in the calling thread if the stage is already complete.
   *
   * <p>Unlike {@link CompletionStage#whenComplete}, this method does not fail a dependent stage,
   * which would cost a {@link java.util.concurrent.CompletionException} with a stack trace for each
   * failed request.
   *
   * @param then the callback, which must not throw
   */
  public static <T extends @Nullable Object> void whenDone(
      CompletionStage<T> stage, BiConsumer<? super T, ? super @Nullable Throwable> then) {
    stage.handle(
        (value, error) -> {
          then.accept(value, error);
          return null;
        });
  }
}
