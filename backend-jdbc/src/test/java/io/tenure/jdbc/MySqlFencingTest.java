package io.tenure.jdbc;

import io.tenure.internal.testkit.ServerFencingContract;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Servers;
import org.junit.jupiter.api.Tag;

@Tag("release")
@NeedsStore("mysql")
class MySqlFencingTest extends ServerFencingContract<ServerFixture> {
  MySqlFencingTest() {
    super(() -> ServerFixture.start(Servers.mysql()), ServerFixture::url, ServerFixture::connect);
  }
}
