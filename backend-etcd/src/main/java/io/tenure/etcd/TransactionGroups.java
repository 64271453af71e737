package io.tenure.etcd;

import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.tenure.spi.QueueName;
import io.tenure.spi.RequestGroups;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Combines concurrent transactions into one that contains them. Each keeps its own conditions. etcd
 * checks all conditions before it applies anything, so the transactions must not depend on each
 * other.
 *
 * <p>etcd does not count the space that nested transactions need, and before 3.4.42, 3.5.28 and
 * 3.6.9 it does not check their permissions (CVE-2026-33343). It checks both for the failure branch
 * of the outer transaction. That branch never runs, because the outer transaction has no
 * conditions, so it repeats all operations for these checks.
 *
 * <p>With authentication, newer servers check for each put the permissions for every key of its
 * lease, also in the branch that never runs, while all other requests wait. So transactions with a
 * token are sent alone, which takes half of the time.
 */
final class TransactionGroups {
  /**
   * etcd allows 128 operations by default ({@code --max-txn-ops}): two for each transaction in the
   * failure branch, and two in a nested one.
   */
  private static final int MAX_SIZE = 60;

  /**
   * Longer transactions are sent alone. etcd allows 1.5 MiB by default ({@code
   * --max-request-bytes}), and a group contains everything twice.
   */
  private static final int MAX_BYTES_EACH = 8 * 1024;

  private final Requests requests;
  private final Connection connection;
  private final RequestGroups<Named, TxnResponse> groups;

  private record Named(String what, TxnRequest txn) {}

  TransactionGroups(Requests requests, Connection connection) {
    this.requests = requests;
    this.connection = connection;
    this.groups = new RequestGroups<>(MAX_SIZE, false, this::send);
  }

  CompletableFuture<TxnResponse> send(String what, QueueName queue, TxnRequest txn) {
    return txn.getSerializedSize() > MAX_BYTES_EACH || connection.isAuthenticated()
        ? requests.txn(what, txn)
        : groups.send(queue, new Named(what, txn));
  }

  private CompletableFuture<List<TxnResponse>> send(List<Named> group) {
    Named first = group.get(0);
    if (group.size() == 1) {
      return requests.txn(first.what(), first.txn()).thenApply(List::of);
    }
    TxnRequest.Builder outer = TxnRequest.newBuilder();
    for (Named each : group) {
      outer.addSuccess(RequestOp.newBuilder().setRequestTxn(each.txn()));
      outer.addAllFailure(each.txn().getSuccessList());
    }
    return requests
        .txn(first.what() + " and " + (group.size() - 1) + " more", outer.build())
        .thenApply(
            answer -> answer.getResponsesList().stream().map(it -> nested(answer, it)).toList());
  }

  /** Returns a nested answer with the header of the outer one, since its own is empty. */
  private static TxnResponse nested(TxnResponse outer, ResponseOp response) {
    return response.getResponseTxn().toBuilder().setHeader(outer.getHeader()).build();
  }
}
