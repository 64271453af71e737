package io.tenure.jdbc;

import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.ServerSetup;
import io.tenure.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("full")
@NeedsStore("mariadb")
class MariaDbTest extends ServerContract {
  @Override
  ServerSetup setup() {
    return Servers.mariadb();
  }
}
