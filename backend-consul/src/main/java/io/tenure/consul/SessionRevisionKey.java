package io.tenure.consul;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.tenure.consul.RegressionDetector.Mark;
import io.tenure.consul.Transaction.Result;
import io.tenure.spi.ClientLog;
import io.tenure.spi.RemovedHeads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A key that is written with every change of a session's entries, in order to detect lost writes.
 *
 * <p>A lower store index reveals lost history (see {@link RegressionDetector}), but only until
 * other clients' writes have raised the index again. This key has no such gap, because only its
 * session writes it: if the key's index is lower than the index of the last acknowledged change,
 * that change was lost. Consul deletes the key with the session. This class is thread-safe.
 */
final class SessionRevisionKey {
  private static final ClientLog log = ClientLog.of(SessionRevisionKey.class);

  private final Agent agent;
  private final RegressionDetector regressions;
  private final String session;
  private final KeyRange range;

  /** Makes each value unique, since Consul does not change the index if the value is unchanged. */
  private final AtomicLong changes = new AtomicLong();

  private final RemovedHeads removedHeads = new RemovedHeads();

  /** The index of the last acknowledged change, or zero before the first change. */
  private final AtomicLong newest = new AtomicLong();

  SessionRevisionKey(Agent agent, Keys keys, RegressionDetector regressions, String session) {
    this.agent = agent;
    this.regressions = regressions;
    this.session = session;
    this.range = new KeyRange(keys.revisionKey(session), KeyRange.Scope.KEY);
  }

  /**
   * Sends a change of entries, and writes the session's revision key in the same transaction. The
   * returned result does not include the revision key.
   */
  CompletableFuture<Result> send(Transaction change, String what) {
    String heads = removedHeads.with(change.heads());
    String content = changes.incrementAndGet() + " " + heads;
    return change
        .lock(range.path(), content.getBytes(US_ASCII), session)
        .send(agent, what)
        .thenApply(
            result -> {
              if (result.failure() == null) {
                removedHeads.applied(heads);
              }
              return recordAndStripRevision(result);
            });
  }

  private Result recordAndStripRevision(Result result) {
    List<Pair> others = result.pairs().stream().filter(pair -> !isThis(pair)).toList();
    result.pairs().stream()
        .filter(this::isThis)
        .forEach(pair -> newest.accumulateAndGet(pair.modifyIndex(), Math::max));
    return new Result(others, result.failure());
  }

  private boolean isThis(Pair pair) {
    return pair.key().equals(range.path());
  }

  /**
   * Checks in the background that the last acknowledged change still exists, and ignores failures.
   *
   * @return false if there is no change to check
   */
  boolean checkInBackground() {
    long written = newest.get();
    if (written == 0) {
      return false;
    }
    Mark sentAt = regressions.mark();
    agent
        .read("read the newest revision of " + session, range)
        .thenCompose(now -> isWriteLost(now, written))
        .whenComplete(
            (isWriteLost, error) -> {
              if (error != null) {
                log.debug("cannot check whether Consul lost history", error);
              } else if (isWriteLost) {
                regressions.onWriteLost(sentAt, written);
              }
            });
    return true;
  }

  /**
   * The end of the session deletes the key too, so a missing key proves a loss only if the session
   * exists.
   */
  private CompletableFuture<Boolean> isWriteLost(Snapshot now, long written) {
    return now.pairs().isEmpty()
        ? agent.renew(session).thenApply(reply -> reply.isOk() && reply.body().contains(session))
        : CompletableFuture.completedFuture(now.pairs().iterator().next().modifyIndex() < written);
  }
}
