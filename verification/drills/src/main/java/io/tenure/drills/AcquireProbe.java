package io.tenure.drills;

import io.tenure.CoordinationClient;
import io.tenure.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Measures how soon a store grants locks again after a fault, by repeatedly requesting free locks.
final class AcquireProbe {
  private static final long PAUSE_MILLIS = 100;

  private AcquireProbe() {}

  /// The times until locks were granted, both counted from the fault.
  ///
  /// @param toAny the time until any of the requested locks was granted
  /// @param toFirst the time until the lock that was requested first was granted. It can be longer
  ///   than `toAny`, because that request may have failed during the fault and been retried
  record Answer(Duration toAny, Duration toFirst) {}

  /// Requests a different free lock every 100 ms until a lock is granted, and then waits for the
  /// remaining requests. It releases the locks only then, so that no release delays a request.
  ///
  /// @throws DrillFailure if that takes longer than the timeout, or the store refuses
  static Answer since(long startNanos, CoordinationClient client, Duration patience)
      throws InterruptedException {
    long deadline = startNanos + patience.toNanos();
    List<CompletableFuture<Lease>> leases = new ArrayList<>();
    List<CompletableFuture<Duration>> asked = new ArrayList<>();
    CompletableFuture<Object> any = new CompletableFuture<>();
    while (!any.isDone() && System.nanoTime() < deadline) {
      CompletableFuture<Lease> lease = client.lock("after/" + asked.size()).acquireAsync();
      leases.add(lease);
      asked.add(lease.thenApply(_ -> Duration.ofNanos(System.nanoTime() - startNanos)));
      any = CompletableFuture.anyOf(asked.toArray(CompletableFuture<?>[]::new));
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    try {
      Duration toAny = (Duration) any.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      // The probe waits for all requests, so that no request is pending when the client is closed.
      CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
          .get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      leases.forEach(lease -> lease.join().releaseAsync());
      return new Answer(toAny, asked.getFirst().join());
    } catch (TimeoutException | ExecutionException e) {
      throw new DrillFailure("a free name could not be acquired within " + patience, e);
    }
  }
}
