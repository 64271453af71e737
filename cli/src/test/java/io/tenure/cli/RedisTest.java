package io.tenure.cli;

import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NeedsStore("redis")
@Tag("full")
class RedisTest {
  @Test
  void everyCommandRuns() throws InterruptedException {
    try (StoreServer server = Servers.redis().start()) {
      DatabaseTest.assertEveryCommandRuns(
          server.url() + "?allowTwoHoldersAfterDataLoss=true", "billing");
    }
  }
}
