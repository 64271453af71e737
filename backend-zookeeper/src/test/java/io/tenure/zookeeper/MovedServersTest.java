package io.tenure.zookeeper;

import static io.tenure.testkit.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.spi.StoreSession;
import io.tenure.testkit.Eventually;
import org.apache.curator.ensemble.fixed.FixedEnsembleProvider;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.Test;

class MovedServersTest extends StoreTest {
  @Test
  void aSessionFollowsTheFrameworkToAnotherAddress() throws Exception {
    FlakyLink former = closeLater(new FlakyLink(server.port()));
    FixedEnsembleProvider ensemble = new FixedEnsembleProvider(former.connectString());
    CuratorFramework framework =
        closeLater(
            CuratorFrameworkFactory.builder()
                .ensembleProvider(ensemble)
                .ensembleTracker(false)
                .sessionTimeoutMs((int) LONG_TIMEOUT.toMillis())
                .retryPolicy(new RetryOneTime(10))
                .build());
    framework.start();
    StoreSession session = answer(started(ZooKeeperBackend.builder(framework)).openSession());

    ensemble.setConnectionString(server.connectString());
    former.close();

    Eventually.until(
        "the session is renewed at the new address", () -> isDone(session.heartbeat()));
    assertThat(server.hasSession(sessionId(session))).isTrue();
    assertThat(session.ended().toCompletableFuture()).isNotDone();
  }
}
