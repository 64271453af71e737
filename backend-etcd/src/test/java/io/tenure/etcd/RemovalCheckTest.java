package io.tenure.etcd;

import static io.tenure.testkit.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.TxnRequest;
import io.tenure.spi.StoreSession;
import io.tenure.testkit.Eventually;
import io.tenure.testkit.server.NeedsStore;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsStore("etcd")
@Tag("full")
class RemovalCheckTest extends StoreTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theCheckGoesOnAfterACompaction(boolean isBehindProxy) throws Exception {
    String url = isBehindProxy ? closeLater(GrpcProxy.to(server)).url() : server.url();
    Interference sent = new Interference();
    EtcdBackend backend = EtcdBackend.builder(url).client(it -> it.interceptor(sent)).build();
    StoreSession session = answer(started(backend, TTL, Eventually.BOUND).openSession());
    enqueueAndRemove(session);
    etcd.compact();
    answer(session.heartbeat());

    enqueueAndRemove(session);
    long removedAt = etcd.revision();
    answer(session.heartbeat());

    assertThat(revisionsRead(sent)).contains(removedAt);
  }

  private static void enqueueAndRemove(StoreSession session) {
    answer(session.remove(answer(session.enqueue(queue(), entry())).self()));
  }

  private static List<Long> revisionsRead(Interference sent) {
    return sent.requests.stream()
        .filter(TxnRequest.class::isInstance)
        .flatMap(request -> ((TxnRequest) request).getSuccessList().stream())
        .map(operation -> operation.getRequestRange().getRevision())
        .toList();
  }
}
