package io.tenure.zookeeper;

import io.tenure.spi.Enqueued;
import io.tenure.spi.Entry;
import io.tenure.spi.QueueName;
import io.tenure.spi.QueueView;
import io.tenure.zookeeper.Handle.Content;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.data.Stat;

/**
 * Keeps a release cheap while very many wait for it: to find out what is ahead, a waiter has to
 * list the whole queue. In a long queue the transaction that deletes the head writes the head's
 * order to the queue's node, and the next waiter reads that.
 */
final class QueueHeads {
  /** Listing shorter queues costs no more. */
  static final int LONG = 32;

  private static final int LIMIT = 10_000;

  private final Handle handle;
  private final Paths paths;
  private final Queues queues;
  private final SessionNodes sessionNodes;

  /** The queues that were long when this session last joined them. */
  private final Set<QueueName> longQueues = ConcurrentHashMap.newKeySet();

  QueueHeads(Handle handle, Paths paths, Queues queues, SessionNodes sessionNodes) {
    this.handle = handle;
    this.paths = paths;
    this.queues = queues;
    this.sessionNodes = sessionNodes;
  }

  boolean isLong(QueueName queue) {
    return longQueues.contains(queue);
  }

  /** Records the length of a queue that the session has joined. */
  Enqueued joined(Enqueued answer) {
    QueueName queue = answer.self().queue();
    if (answer.ahead().size() < LONG) {
      longQueues.remove(queue);
    } else if (longQueues.size() < LIMIT) {
      longQueues.add(queue);
    }
    return answer;
  }

  /**
   * Deletes the head of a long queue, and records that.
   *
   * @return false if it still has to be deleted: the queue is short, or the server has not
   *     confirmed the transaction, for which the client may lack the right
   */
  CompletableFuture<Boolean> remove(Entry own) {
    if (!isLong(own.queue())) {
      return CompletableFuture.completedFuture(false);
    }
    return handle
        .multi(
            List.of(
                Op.delete(own.locator(), -1),
                Op.setData(paths.queue(own.queue()), record(own), -1)))
        .thenApply(TransactionGroups::applied)
        .handle(
            (done, error) -> {
              if (error == null) {
                sessionNodes.gone(new SessionNodes.EntryId(own.queue(), own.id()));
              }
              return error == null;
            });
  }

  /** Reads an own entry and what is ahead of it, which is nothing if its predecessor was first. */
  CompletableFuture<QueueView> readAgain(Entry own, Entry predecessor) {
    return isLong(own.queue())
        ? readRecord(own, predecessor)
            .thenCompose(
                head ->
                    head.map(CompletableFuture::completedFuture)
                        .orElseGet(() -> queues.readUpTo(handle, own)))
        : queues.readUpTo(handle, own);
  }

  private CompletableFuture<Optional<QueueView>> readRecord(Entry own, Entry predecessor) {
    CompletableFuture<Optional<Stat>> self =
        ErrorMapper.unlessMissing(handle.stat(own.locator(), null));
    CompletableFuture<Optional<Content>> queue =
        ErrorMapper.unlessMissing(handle.data(paths.queue(own.queue()), null));
    return self.thenCombine(
        queue,
        (stat, content) ->
            content
                .filter(it -> stat.isPresent() && Arrays.equals(it.data(), record(predecessor)))
                .map(it -> new QueueView(List.of(own), it.stat().getPzxid())));
  }

  /**
   * The order is unique as long as the queue's node exists, and the record is deleted with it. It
   * may be a number of creations or a transaction's id, which is never smaller.
   */
  private static byte[] record(Entry head) {
    return Long.toString(head.order()).getBytes(StandardCharsets.US_ASCII);
  }
}
