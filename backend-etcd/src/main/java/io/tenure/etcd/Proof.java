package io.tenure.etcd;

import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.RangeResponse;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/*
 * Why an answered keep-alive does not prove that a lease was renewed:
 *
 * The leader renews a lease in its memory, without asking the other members. A leader that was
 * replaced without knowing it (for example because its disk hangs) still answers keep-alives after
 * its successor has expired the lease and the lock was granted to another client: see etcd issue
 * 15247, fixed in 3.4.31 and 3.5.13.
 *
 * So each keep-alive is sent with a linearizable read of a key that is bound to the lease. A
 * majority confirms the read after it was sent. If the key exists, and the Raft term in the read's
 * answer is not newer than the term in the keep-alive's answer, then the renewing leader had not
 * been replaced when the read was sent. The read is never sent before the keep-alive, and a later
 * leader restarts the TTL of every lease, so the renewal holds.
 *
 * One case remains. An answer carries the term of the member that sends it to the client. A member
 * that forwards the keep-alive to the stale leader may learn the new term meanwhile, so the stale
 * renewal would appear to come from the new term. Therefore the first heartbeat that shows a newer
 * term does not extend the time for which the client relies on the session.
 */

/** Renews a lease, and works out how long the renewal is guaranteed to last. */
final class Proof {
  private final Requests requests;
  private final Keys keys;
  private final long leaseId;
  private final Duration granted;
  private final AtomicLong newestTerm;

  Proof(Requests requests, Keys keys, long leaseId, Duration granted, long openedInTerm) {
    this.requests = requests;
    this.keys = keys;
    this.leaseId = leaseId;
    this.granted = granted;
    this.newestTerm = new AtomicLong(openedInTerm);
  }

  CompletableFuture<Duration> heartbeat() {
    CompletableFuture<LeaseKeepAliveResponse> renewal =
        requests.keepAlive("renew the session", leaseId);
    CompletableFuture<RangeResponse> sighting =
        requests.get("see the session", keys.session(leaseId)).thenApply(this::seen);
    CompletableFuture<Duration> proof = renewal.thenCombine(sighting, this::prove);
    // A heartbeat consists of a keep-alive and a read. It fails as soon as either request fails,
    // without waiting for the other request.
    failWith(proof, renewal);
    failWith(proof, sighting);
    return proof;
  }

  private static void failWith(CompletableFuture<?> whole, CompletableFuture<?> part) {
    part.whenComplete(
        (done, error) -> {
          if (error != null) {
            whole.completeExceptionally(error);
          }
        });
  }

  private RangeResponse seen(RangeResponse sighting) {
    if (sighting.getKvsList().stream().noneMatch(key -> key.getLease() == leaseId)) {
      throw new StoreException(
          Outcome.SESSION_GONE, "the session's key is gone, and so are its entries");
    }
    return sighting;
  }

  private Duration prove(LeaseKeepAliveResponse renewal, RangeResponse sighting) {
    if (renewal.getTTL() <= 0) {
      // etcd's leader answered the keep-alive as if the lease did not exist, but the read that was
      // sent with the keep-alive found the lease's key. Only the read is linearizable, so the
      // session is not reported as gone. The leader may have been elected a moment ago, and may not
      // have applied the grant of the lease yet.
      throw new StoreException(
          Outcome.NOT_DONE,
          "etcd's leader did not renew the lease " + Long.toHexString(leaseId) + ", which exists");
    }
    long renewedIn = renewal.getHeader().getRaftTerm();
    long seenIn = sighting.getHeader().getRaftTerm();
    long before = newestTerm.getAndAccumulate(Math.max(renewedIn, seenIn), Math::max);
    if (renewedIn < seenIn || renewedIn > before || seenIn > before) {
      return Duration.ZERO;
    }
    Duration renewed = Duration.ofSeconds(renewal.getTTL());
    return renewed.compareTo(granted) < 0 ? renewed : granted;
  }
}
