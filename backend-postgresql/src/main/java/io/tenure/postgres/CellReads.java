package io.tenure.postgres;

import io.tenure.Versioned;
import io.tenure.spi.QueueName;
import io.tenure.spi.RequestGroups;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Lets concurrent reads of cells share a statement, so that a burst of them needs few round trips
 * and leaves a connection to the client's locks. A read never joins a statement that has been sent.
 * This class is thread-safe.
 */
final class CellReads {
  private static final int MAX_CELLS = 128;

  /**
   * Each read gets the outcome of its statement, even a failed one. No key can cause a failure, so
   * repeating each read alone, as a failed group would, only burdens a server that is in trouble.
   */
  private final RequestGroups<String, CompletableFuture<Map<String, Versioned>>> groups;

  private final AtomicLong count = new AtomicLong();

  CellReads(Function<List<String>, CompletableFuture<Map<String, Versioned>>> statement) {
    this.groups =
        new RequestGroups<>(
            MAX_CELLS,
            false,
            keys -> {
              CompletableFuture<Map<String, Versioned>> outcome = statement.apply(keys);
              return outcome.handle((found, error) -> Collections.nCopies(keys.size(), outcome));
            });
  }

  CompletableFuture<Optional<Versioned>> get(String key) {
    // A group takes one request for each queue, but any reads may go together.
    QueueName unique = new QueueName(Long.toString(count.incrementAndGet()));
    return groups
        .send(unique, key)
        .thenCompose(outcome -> outcome)
        .thenApply(found -> Optional.ofNullable(found.get(key)));
  }
}
