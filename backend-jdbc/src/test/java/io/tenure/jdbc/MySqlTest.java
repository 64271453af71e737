package io.tenure.jdbc;

import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.ServerSetup;
import io.tenure.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("release")
@NeedsStore("mysql")
class MySqlTest extends AdministrationContract {
  @Override
  ServerSetup setup() {
    return Servers.mysql();
  }
}
