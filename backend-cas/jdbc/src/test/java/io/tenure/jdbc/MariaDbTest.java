package io.tenure.jdbc;

import io.tenure.spi.StoreException.Outcome;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.ServerSetup;
import io.tenure.testkit.server.Servers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
@NeedsStore("mariadb")
class MariaDbTest extends ServerContract {
  @Override
  ServerSetup setup() {
    return Servers.mariadb();
  }

  @Test
  void aDriverThatWouldRepeatWritesIsRefused() {
    url += "&transactionReplay=true";

    assertFails(Outcome.REFUSED, "transactionReplay", () -> driver(JdbcBackend.connect(url)));
    assertFails(Outcome.REFUSED, "transactionReplay", () -> driver(JdbcBackend.using(pool(1))));
  }
}
