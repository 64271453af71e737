package io.tenure.jdbc;

import io.tenure.internal.testkit.ServerFencingContract;
import io.tenure.testkit.server.NeedsStore;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

@NeedsStore("sqlite")
class SqliteFencingTest extends ServerFencingContract<EmbeddedFixture> {
  @TempDir static Path directory;

  SqliteFencingTest() {
    super(() -> EmbeddedFixture.sqlite(directory), EmbeddedFixture::url, JdbcBackend::connect);
  }
}
