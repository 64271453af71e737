package io.tenure.jdbc;

import io.tenure.testkit.BackendContract;
import io.tenure.testkit.BackendFixture;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("full")
@NeedsStore("mariadb")
@Tag("core-in-release")
class MariaDbContractTest extends BackendContract {
  @Override
  protected BackendFixture newFixture() {
    return ServerFixture.start(Servers.mariadb());
  }
}
