package io.tenure.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.tenure.etcd.ErrorMapper.Effect;
import io.tenure.spi.Entry;
import io.tenure.spi.QueueView;
import io.tenure.spi.RemovedHeads;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Keeps a release cheap while very many wait for it: etcd reads a whole queue to find out who is
 * ahead. In a long queue a session records the heads that it removes, and the next waiter reads
 * that.
 */
final class QueueHeads {
  /** Reading shorter queues costs less than the record. */
  static final int LONG = 32;

  private static final String IN_LONG_QUEUE = "long";

  private final Requests requests;
  private final Keys keys;
  private final long leaseId;
  private final RemovedHeads removed = new RemovedHeads();

  QueueHeads(Requests requests, Keys keys, long leaseId) {
    this.requests = requests;
    this.keys = keys;
    this.leaseId = leaseId;
  }

  /** The locator of an own entry, which tells whether its queue was long. */
  static String locator(int ahead) {
    return ahead < LONG ? "" : IN_LONG_QUEUE;
  }

  private static boolean isInLongQueue(Entry own) {
    return own.locator().equals(IN_LONG_QUEUE);
  }

  /**
   * Removes the head of a queue.
   *
   * @param removal the transaction that does it
   * @param plain removes it without a record, for which etcd may have no space
   */
  CompletableFuture<TxnResponse> remove(
      Entry own, TxnRequest removal, Supplier<CompletableFuture<TxnResponse>> plain) {
    if (!isInLongQueue(own)) {
      return plain.get();
    }
    String text = removed.with(List.of(own));
    byte[] record = text.getBytes(StandardCharsets.US_ASCII);
    String what = "remove " + own;
    // Alone, since a transaction can write a key only once.
    return requests
        .txn(
            what,
            removal.toBuilder()
                .addSuccess(Protocol.put(keys.removedHeads(leaseId), record, leaseId))
                .build())
        .thenApply(
            answer -> {
              if (answer.getSucceeded()) {
                removed.applied(text);
              }
              return answer;
            })
        .exceptionallyCompose(
            error ->
                ErrorMapper.isNoSpace(ErrorMapper.explain(Effect.WRITE, what, error))
                    ? plain.get()
                    : CompletableFuture.failedFuture(error));
  }

  /**
   * Reads whether an own entry is at the head of its queue, because its predecessor was.
   *
   * @return empty if the queue has to be read to find out
   */
  CompletableFuture<Optional<QueueView>> read(Entry own, Entry predecessor) {
    if (!isInLongQueue(own)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    TxnRequest both =
        TxnRequest.newBuilder()
            .addSuccess(Protocol.get(keys.entry(own)))
            .addSuccess(Protocol.get(keys.removedHeads(owner(predecessor))))
            .build();
    return requests
        .txn("read the predecessor of " + own, both)
        .thenApply(
            answer ->
                Protocol.found(answer.getResponses(1))
                    .filter(heads -> RemovedHeads.contains(text(heads), predecessor))
                    .flatMap(heads -> Protocol.found(answer.getResponses(0)))
                    .filter(kv -> kv.getCreateRevision() == own.order())
                    .map(kv -> new QueueView(List.of(own), answer.getHeader().getRevision())));
  }

  private static String text(KeyValue heads) {
    ByteString value = heads.getValue();
    return value.toString(StandardCharsets.US_ASCII);
  }

  /** The locator of other entries is their lease. */
  private static long owner(Entry entry) {
    return Long.parseUnsignedLong(entry.locator(), 16);
  }
}
