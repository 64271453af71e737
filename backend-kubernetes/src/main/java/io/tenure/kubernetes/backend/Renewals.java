package io.tenure.kubernetes.backend;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tenure.spi.ClientSpec;
import io.tenure.spi.Ticker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the core's heartbeats with as few writes as the TTL allows, and with one write at a time.
 *
 * <p>Two concurrent writes of one Lease conflict in the API server, which then repeats the later
 * write, including its admission webhooks. A heartbeat that finds a write in flight therefore waits
 * for that write. A slow write is not a failure: its heartbeat guarantees no validity, and a later
 * heartbeat reports the result. This class is thread-safe.
 */
final class Renewals {
  private static final int RENEWALS_PER_TTL = 4;

  private final Supplier<CompletableFuture<?>> send;
  private final Ticker ticker;
  private final Duration ttl;
  private final long skipNanos;

  /** A write that has taken this long may be lost, and the next write does not wait for it. */
  private final long overdueNanos;

  /**
   * How long a heartbeat waits for its write. It must answer before the next heartbeat is due, or
   * the core counts it as failed.
   */
  private final long answerNanos;

  @GuardedBy("this")
  private @Nullable Write latest;

  private record Write(long sentNanos, CompletableFuture<?> done, boolean afterFailure) {}

  Renewals(ClientSpec spec, Ticker ticker, Supplier<CompletableFuture<?>> send) {
    this.send = send;
    this.ticker = ticker;
    this.ttl = spec.ttl();
    // A heartbeat that comes soon after a successful write is answered without a new write. That
    // must leave enough of the TTL for one write that is lost, and for the answer to the write
    // after it.
    Duration spare = ttl.minus(spec.safetyMargin()).minus(spec.renewEvery().multipliedBy(3));
    this.skipNanos = Math.min(ttl.toNanos() / RENEWALS_PER_TTL, spare.toNanos());
    this.overdueNanos = ttl.toNanos() / 3;
    this.answerNanos = spec.renewEvery().toNanos() / 2;
  }

  /** Returns for how long from now the session is guaranteed, or zero while a write is slow. */
  CompletableFuture<Duration> heartbeat() {
    long nowNanos = ticker.read();
    Write write = currentWrite(nowNanos);
    Duration validity = ttl.minusNanos(Math.max(0, nowNanos - write.sentNanos()));
    CompletableFuture<Duration> answer = write.done().thenApply(done -> validity);
    // A slow write is normally answered with zero validity instead of a failure. If the previous
    // write has failed or is overdue, the heartbeat waits for the real result instead, because such
    // early answers would make the client look healthy during an outage.
    return write.afterFailure()
        ? answer
        : answer.completeOnTimeout(Duration.ZERO, answerNanos, TimeUnit.NANOSECONDS);
  }

  private synchronized Write currentWrite(long nowNanos) {
    Write before = latest;
    if (before == null) {
      latest = new Write(nowNanos, send.get(), false);
      return latest;
    }
    boolean pending = !before.done().isDone();
    boolean failed = before.done().isCompletedExceptionally();
    if (!failed && nowNanos - before.sentNanos() < (pending ? overdueNanos : skipNanos)) {
      return before;
    }
    latest = new Write(nowNanos, send.get(), pending || failed);
    return latest;
  }
}
