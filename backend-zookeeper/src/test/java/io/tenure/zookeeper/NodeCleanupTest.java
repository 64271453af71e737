package io.tenure.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.spi.StoreSession;
import io.tenure.testkit.Eventually;
import java.util.List;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.Test;

class NodeCleanupTest extends StoreTest {
  @Test
  void nodesThatMayNotBeDeletedEndWithTheZooKeeperSession() throws Exception {
    StoreSession session = session();
    enqueue(session, "me");
    ACL noDelete = new ACL(Perms.READ, Ids.ANYONE_ID_UNSAFE);
    curator().setACL().withACL(List.of(noDelete)).forPath(QUEUE_PATH);

    Eventually.answer(session.close());

    assertThat(server.children(QUEUE_PATH)).isEmpty();
    assertThat(server.hasSession(sessionId(session))).isFalse();
  }
}
