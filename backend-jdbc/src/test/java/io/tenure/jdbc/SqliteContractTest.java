package io.tenure.jdbc;

import io.tenure.testkit.BackendContract;
import io.tenure.testkit.BackendFixture;
import io.tenure.testkit.server.NeedsStore;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@NeedsStore("sqlite")
class SqliteContractTest extends BackendContract {
  @TempDir static Path directory;

  @Override
  protected BackendFixture newFixture() {
    return EmbeddedFixture.sqlite(directory);
  }
}
