package io.tenure.internal.cas;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.tenure.cas.CasDriver.Stored;
import io.tenure.cas.CasDriver.Swap;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Creates, renews and deletes the record of one session. These requests have a thread of their own,
 * so that they never wait for a contended bucket.
 */
final class Heartbeats {
  private final Engine engine;
  private final Context context;
  private final CasSession session;
  private final String key;

  /**
   * The calls of {@link #send} that wait for the next swap of the session's record. They cannot
   * share a swap that is already in flight, because a swap that was sent before a call does not
   * guarantee a whole TTL from the time of that call.
   */
  private final List<CompletableFuture<Duration>> waiting = new ArrayList<>();

  private boolean renewing;
  private long tag;
  private long count;

  Heartbeats(Engine engine, CasSession session, String id) {
    this.engine = engine;
    this.context = engine.context;
    this.session = session;
    this.key = Keys.session(id);
  }

  CompletableFuture<Boolean> create() {
    Stored first = context.tagged(encode(0));
    tag = first.tag();
    return engine.requests.create(true, Map.of(key, first));
  }

  private byte[] encode(long heartbeats) {
    return new SessionRecord(
            context.spec.ttl(), heartbeats, engine.layout.storeMicros(), Duration.ZERO)
        .encode();
  }

  void send(CompletableFuture<Duration> answer) {
    context.limit(answer, () -> Outcome.UNKNOWN);
    waiting.removeIf(CompletableFuture::isDone);
    waiting.add(answer);
    if (!renewing) {
      renewForWaiting();
    }
  }

  private void renewForWaiting() {
    List<CompletableFuture<Duration>> answers = List.copyOf(waiting);
    waiting.clear();
    renewing = !answers.isEmpty();
    if (!renewing) {
      return;
    }
    List<String> written = engine.cache.unverified();
    long lastRequest = engine.cache.lastRequest();
    Stages.whenDone(
        renew(),
        renewed -> {
          answers.forEach(answer -> answer.complete(context.spec.ttl()));
          verify(written, lastRequest);
          renewForWaiting();
        },
        failure -> {
          answers.forEach(
              answer -> answer.completeExceptionally(context.failure(failure, Outcome.UNKNOWN)));
          renewForWaiting();
        });
  }

  private CompletableFuture<Boolean> renew() {
    Optional<StoreException> ended = session.endReason();
    if (ended.isPresent()) {
      return failedFuture(ended.get());
    }
    Swap swap = context.swap(key, tag, encode(count + 1));
    return engine
        .requests
        .swap(true, List.of(swap))
        .thenCompose(
            swapped -> {
              if (!swapped) {
                return engine
                    .requests
                    .read(true, Map.of(key, 0L, Keys.LAYOUT, 0L))
                    .thenCompose(this::catchUp);
              }
              tag = swap.next().tag();
              count++;
              return completedFuture(true);
            });
  }

  /**
   * Handles a renewal whose swap found another tag: adopts the record's present tag and renews
   * again, or ends the session if the record is gone. The tag changes if an unanswered heartbeat
   * was applied, or if another client has noted in the record for how long it has seen no renewal.
   */
  private CompletableFuture<Boolean> catchUp(Map<String, Stored> found) {
    Stored stored = found.get(key);
    if (session.endReason().isPresent()) {
      return renew();
    }
    if (stored == null) {
      engine.layout.verify(found.get(Keys.LAYOUT), 0);
      session.recordIsGone();
    } else {
      long storedCount = SessionRecord.decode(session.id(), stored.value()).heartbeats();
      if (storedCount < count) {
        throw engine.requests.reportDataLoss(
            "it has %d of the %d heartbeats of session %s"
                .formatted(storedCount, count, session.id()));
      }
      tag = stored.tag();
      count = storedCount;
    }
    return renew();
  }

  /**
   * Reads again the buckets that were written before the heartbeat that has just succeeded. A store
   * that loses writes loses only the most recent ones. So a write that is still there now can later
   * be lost only together with that heartbeat, and the next heartbeat would notice that loss.
   * Without this read, a lost release would bring back an entry that blocks its lock for as long as
   * this session lives.
   */
  private void verify(List<String> written, long lastRequest) {
    if (!written.isEmpty()) {
      Stages.whenDone(
          engine.committer.onBuckets(written, change -> true),
          read -> engine.cache.verifiedUpTo(lastRequest),
          failure -> {}); // The next heartbeat tries again.
    }
  }

  /** Deletes the record, whatever its tag is by now. */
  CompletableFuture<Boolean> delete() {
    return engine
        .requests
        .delete(true, key, tag)
        .thenCompose(deleted -> deleted ? completedFuture(true) : readAndDelete());
  }

  private CompletableFuture<Boolean> readAndDelete() {
    return engine
        .requests
        .read(true, Map.of(key, 0L))
        .thenCompose(
            found -> {
              Stored stored = found.get(key);
              if (stored == null) {
                return completedFuture(true);
              }
              tag = stored.tag();
              return delete();
            });
  }
}
