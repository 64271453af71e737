package io.tenure.kubernetes.backend;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.concurrent.CompletableFuture;

/**
 * Checks, before a backend's first session, the rights that only work in the background needs. A
 * Role without them would seem to do until the leader crashes and nobody takes over.
 */
final class Permissions {
  /** The server checks the right first, and then rejects this selector instead of reading. */
  private static final String NOTHING = "?timeoutSeconds=1&fieldSelector=tenure.check%3Drights";

  private volatile boolean granted;

  /** Fails as refused, with the API server's words for the missing right. */
  CompletableFuture<Boolean> check(ApiServer server) {
    if (granted) {
      return completedFuture(true);
    }
    // No Lease can have a name with an underscore.
    return check(server.probe("DELETE", "/tenure_check"))
        .thenCompose(allowed -> check(server.probe("GET", NOTHING)))
        .thenCompose(allowed -> check(server.probe("GET", NOTHING + "&watch=1")))
        .whenComplete((allowed, error) -> granted = error == null);
  }

  private static CompletableFuture<Boolean> check(CompletableFuture<Reply> probe) {
    return probe.thenApply(
        reply -> {
          if (reply.status() == ErrorMapper.FORBIDDEN) {
            throw new StoreException(Outcome.REFUSED, reply.text());
          }
          return true;
        });
  }
}
