package io.tenure.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.Expected;
import io.tenure.spi.StoreConnection;
import io.tenure.spi.StoreSession;
import io.tenure.testkit.Eventually;
import java.util.List;
import java.util.Optional;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BoundCellRoomTest extends StoreTest {
  private static final String LONGEST = "cells/" + "%41".repeat(255);

  private static void bind(StoreSession session, String key) throws Exception {
    Eventually.answer(
        session.write(Optional.empty(), List.of(putEphemeral(key, Expected.absent(), "x"))));
  }

  @Test
  @Tag("full")
  void aSessionHasRoomAgainWhenOthersDeletedItsCells() throws Exception {
    StoreSession session = session();
    StoreConnection other = connect();
    int fit = SessionNodes.MAX_PATH_BYTES / (2 * LONGEST.length());

    for (int i = 0; i <= fit; i++) {
      bind(session, LONGEST);
      Eventually.answer(other.write(List.of(delete(LONGEST, Expected.value(bytes("x"))))));
    }

    assertThat(enqueue(session, "me").ahead()).isEmpty();
  }

  @Test
  void cellsAreNotLookedAfterWhileThereIsPlentyOfRoom() throws Exception {
    FlakyLink link = closeLater(new FlakyLink(server.port()));
    StoreSession session = Eventually.answer(connect(link.connectString()).openSession());

    bind(session, "cells/one");
    bind(session, "cells/two");
    enqueue(session, "me");

    assertThat(link.answered(OpCode.exists)).isZero();
  }
}
