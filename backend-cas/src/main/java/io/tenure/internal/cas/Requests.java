package io.tenure.internal.cas;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.tenure.cas.CasDriver;
import io.tenure.cas.CasDriver.Checked;
import io.tenure.cas.CasDriver.Server;
import io.tenure.cas.CasDriver.Stored;
import io.tenure.cas.CasDriver.Swap;
import io.tenure.internal.support.Stages;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Sends requests through the driver, and completes their futures on the lane. Any failure is
 * reported as a {@link StoreException}.
 */
final class Requests {
  private final Context context;
  private final AsyncDriver driver;
  private final Consumer<StoreException> onDataLoss;

  /**
   * Increases whenever the driver is replaced after a loss of data, so that a late answer from the
   * previous driver's server can be recognized and rejected.
   */
  private int generation;

  Requests(Context context, AsyncDriver driver, Consumer<StoreException> onDataLoss) {
    this.context = context;
    this.driver = driver;
    this.onDataLoss = onDataLoss;
  }

  CompletableFuture<Server> server() {
    return send(false, Outcome.NOT_DONE, CasDriver::server);
  }

  boolean isSameServer(String earlier, String later) {
    return driver.isSameServer(earlier, later);
  }

  CompletableFuture<Boolean> subscribe(Consumer<String> changedKeys) {
    return send(false, Outcome.NOT_DONE, it -> it.subscribe(context.channel, changedKeys));
  }

  CompletableFuture<Map<String, Stored>> read(boolean urgent, Map<String, Long> knownTags) {
    return send(urgent, Outcome.NOT_DONE, it -> it.read(knownTags));
  }

  CompletableFuture<Boolean> swap(boolean urgent, List<Swap> swaps) {
    return send(urgent, Outcome.UNKNOWN, it -> it.swap(swaps));
  }

  CompletableFuture<Optional<Checked>> swapChecked(List<Swap> swaps, Map<String, Long> checks) {
    return send(false, Outcome.UNKNOWN, it -> it.swapChecked(swaps, checks));
  }

  CompletableFuture<Boolean> delete(boolean urgent, String key, long expectedTag) {
    return send(urgent, Outcome.UNKNOWN, it -> it.delete(key, expectedTag));
  }

  CompletableFuture<Boolean> create(boolean urgent, Map<String, Stored> records) {
    return send(
        urgent,
        Outcome.UNKNOWN,
        it -> {
          it.create(records);
          return true;
        });
  }

  private <T> CompletableFuture<T> send(
      boolean urgent, Outcome otherwise, AsyncDriver.Call<T> call) {
    if (context.isClosed()) {
      return failedFuture(new StoreException(Outcome.NOT_DONE, "the connection is closed"));
    }
    int sentTo = generation;
    CompletableFuture<T> answer = new CompletableFuture<>();
    Stages.whenDone(
        driver.call(urgent, call),
        value ->
            context.lane.execute(
                () -> {
                  if (sentTo == generation) {
                    answer.complete(value);
                  } else {
                    answer.completeExceptionally(outdated(otherwise));
                  }
                }),
        thrown ->
            context.lane.execute(
                () -> {
                  StoreException failure = context.failure(thrown, otherwise);
                  if (failure.outcome() == Outcome.STORE_REGRESSED) {
                    failure = sentTo == generation ? reportDataLoss(failure) : outdated(otherwise);
                  }
                  answer.completeExceptionally(failure);
                }));
    return answer;
  }

  private StoreException outdated(Outcome outcome) {
    return new StoreException(outcome, context.settings.store() + " lost data during this request");
  }

  /** Reports evidence that the store has lost writes, and returns the exception to throw. */
  StoreException reportDataLoss(String evidence) {
    return reportDataLoss(
        new StoreException(
            Outcome.STORE_REGRESSED, context.settings.store() + " has lost data: " + evidence));
  }

  private StoreException reportDataLoss(StoreException loss) {
    generation++;
    driver.reopen();
    onDataLoss.accept(loss);
    return loss;
  }
}
