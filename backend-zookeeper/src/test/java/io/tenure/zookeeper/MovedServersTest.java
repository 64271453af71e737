package io.tenure.zookeeper;

import static io.tenure.testkit.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.spi.StoreSession;
import io.tenure.testkit.Eventually;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.curator.ensemble.fixed.FixedEnsembleProvider;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MovedServersTest extends StoreTest {
  private CuratorFramework startedFramework(FixedEnsembleProvider ensemble) {
    CuratorFramework framework =
        closeLater(
            CuratorFrameworkFactory.builder()
                .ensembleProvider(ensemble)
                .ensembleTracker(false)
                .sessionTimeoutMs((int) LONG_TIMEOUT.toMillis())
                .retryPolicy(new RetryOneTime(10))
                .build());
    framework.start();
    return framework;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNewSessionGetsTheLastServersIfTheProviderFailsOrNamesNone(boolean fails) {
    AtomicBoolean isBroken = new AtomicBoolean();
    FixedEnsembleProvider ensemble =
        new FixedEnsembleProvider(server.connectString()) {
          @Override
          public String getConnectionString() {
            if (isBroken.get() && fails) {
              throw new IllegalStateException("the registry is down");
            }
            return isBroken.get() ? "" : super.getConnectionString();
          }
        };
    FrameworkSettings settings = new FrameworkSettings(startedFramework(ensemble));
    settings.copyTo(CuratorFrameworkFactory.builder());
    isBroken.set(true);
    CuratorFrameworkFactory.Builder next = CuratorFrameworkFactory.builder();
    settings.copyTo(next);

    assertThat(next.getEnsembleProvider().getConnectionString()).isEqualTo(server.connectString());
  }

  @Test
  void aSessionFollowsTheFrameworkToAnotherAddress() throws Exception {
    FlakyLink former = closeLater(new FlakyLink(server.port()));
    FixedEnsembleProvider ensemble = new FixedEnsembleProvider(former.connectString());
    CuratorFramework framework = startedFramework(ensemble);
    StoreSession session = answer(started(ZooKeeperBackend.builder(framework)).openSession());

    ensemble.setConnectionString(server.connectString());
    former.close();

    Eventually.until(
        "the session is renewed at the new address", () -> isDone(session.heartbeat()));
    assertThat(server.hasSession(sessionId(session))).isTrue();
    assertThat(session.ended().toCompletableFuture()).isNotDone();
  }
}
