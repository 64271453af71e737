package io.tenure.jdbc;

import io.tenure.internal.testkit.ServerFencingContract;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Servers;

@NeedsStore("mariadb")
class MariaDbFencingTest extends ServerFencingContract<ServerFixture> {
  MariaDbFencingTest() {
    super(() -> ServerFixture.start(Servers.mariadb()), ServerFixture::url, ServerFixture::connect);
  }
}
