package io.tenure.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tenure.etcd.SessionLeases.Snapshot;
import io.tenure.internal.concurrent.Stages;
import io.tenure.internal.warning.Causes;
import io.tenure.internal.warning.Warnings;
import io.tenure.spi.ClientSpec;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/*
 * Why a session changes its etcd lease when etcd elects a leader:
 *
 * A leader that was frozen and wakes up finds all its leases expired, because its successor has
 * received the renewals. Its revocations carry no Raft term, so the successor applies them. But it
 * can only revoke leases that it knew, and only one TTL after the last renewal that it has answered
 * itself.
 *
 * A session is therefore *protected* while its entries are on a lease from the present term. After
 * an election, its deadline stands still until the entries have been moved to such a lease. If the
 * move keeps failing or takes long, the session relies on its old lease after all, because elections
 * are far more common than frozen leaders, and must not end sessions.
 */

/** Answers the heartbeats of one session, and starts a {@link Move} when needed. Thread-safe. */
final class Heartbeats {
  /** etcd often refuses a request just after an election, so a move gets several attempts. */
  private static final int MAX_ATTEMPTS = 4;

  private static final long PAUSE_MILLIS = 200;

  private final SessionLeases leases;
  private final Proof proof;
  private final Move move;
  private final ClientSpec client;
  private final Warnings warnings;
  private final String problem;

  /** Roughly when the core will give up the session, unless a heartbeat extends it. */
  @GuardedBy("this")
  private long deadlineNanos;

  /** When heartbeats stop waiting for the move, or empty while the session is protected. */
  @GuardedBy("this")
  private OptionalLong waitUntilNanos = OptionalLong.empty();

  @GuardedBy("this")
  private @Nullable Throwable failure;

  @GuardedBy("this")
  private int failedAttempts;

  @GuardedBy("this")
  private boolean stopped;

  Heartbeats(SessionLeases leases, Proof proof, Move move, ClientSpec client, Warnings warnings) {
    this.leases = leases;
    this.proof = proof;
    this.move = move;
    this.client = client;
    this.warnings = warnings;
    this.problem = "move " + leases.current();
    this.deadlineNanos = System.nanoTime() + usableNanos(client.ttl());
  }

  /** Answers as {@link io.tenure.spi.StoreSession#heartbeat} does. */
  CompletableFuture<Duration> send() {
    long sentAtNanos = System.nanoTime();
    return prove().thenApply(validity -> extended(sentAtNanos, validity));
  }

  private CompletableFuture<Duration> prove() {
    Snapshot renewed = leases.snapshot();
    return proof
        .of(renewed)
        .thenCompose(
            result -> {
              if (!renewed.isProtectedIn(result.term())) {
                return afterMove(result);
              }
              clearProblem();
              move.dropEmptyLeases();
              return completedFuture(result.validity());
            });
  }

  private CompletableFuture<Duration> afterMove(Proof.Result unprotected) {
    long patienceNanos = patienceNanos();
    CompletableFuture<@Nullable Void> ended =
        pauseBetweenAttempts()
            .<@Nullable Void>thenCompose(over -> move.toTerm(unprotected.term()))
            .exceptionally(this::failed);
    if (patienceNanos <= 0) {
      reportProblem();
      return completedFuture(unprotected.validity());
    }
    return ended
        .completeOnTimeout(null, patienceNanos, TimeUnit.NANOSECONDS)
        .thenCompose(over -> prove());
  }

  private synchronized CompletableFuture<Boolean> pauseBetweenAttempts() {
    return failedAttempts > 0 && failedAttempts < MAX_ATTEMPTS
        ? new CompletableFuture<Boolean>()
            .completeOnTimeout(true, PAUSE_MILLIS, TimeUnit.MILLISECONDS)
        : completedFuture(true);
  }

  /** Gives a move one interval between heartbeats, but never more than half of the time left. */
  private synchronized long patienceNanos() {
    long now = System.nanoTime();
    if (waitUntilNanos.isEmpty()) {
      failure = null;
      failedAttempts = 0;
      waitUntilNanos =
          OptionalLong.of(now + Math.min(client.renewEvery().toNanos(), (deadlineNanos - now) / 2));
    }
    return failedAttempts >= MAX_ATTEMPTS ? 0 : waitUntilNanos.getAsLong() - now;
  }

  private synchronized @Nullable Void failed(Throwable error) {
    failure = Stages.unwrap(error);
    failedAttempts++;
    return null;
  }

  private synchronized Duration extended(long sentAtNanos, Duration validity) {
    long extendedNanos = sentAtNanos + usableNanos(validity);
    if (extendedNanos - deadlineNanos > 0) {
      deadlineNanos = extendedNanos;
    }
    return validity;
  }

  private long usableNanos(Duration validity) {
    return validity.minus(client.safetyMargin()).toNanos();
  }

  private synchronized void clearProblem() {
    waitUntilNanos = OptionalLong.empty();
    warnings.clear(problem);
  }

  private synchronized void reportProblem() {
    if (!stopped) {
      warnings.report(
          problem,
          "etcd has elected a leader, and this client's locks have not been moved to a new etcd"
              + " lease yet ("
              + (failure == null ? "etcd is slow to answer" : Causes.message(failure))
              + "). The client keeps trying. Until it succeeds, a former leader of etcd that was"
              + " frozen can cause a second holder when it wakes up, so restart such a member");
    }
  }

  /** Withdraws this session's problem from the health report. */
  synchronized void stop() {
    stopped = true;
    warnings.clear(problem);
  }
}
