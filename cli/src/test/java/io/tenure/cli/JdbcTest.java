package io.tenure.cli;

import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class JdbcTest {
  @Test
  @NeedsStore("sqlite")
  void everyCommandRunsOnSqlite(@TempDir Path directory) throws InterruptedException {
    DatabaseTest.assertEveryCommandRuns("sqlite:" + directory.resolve("tenure.db"), "billing");
  }

  /** Only MariaDB's driver is on the class path, and it also serves the address of MySQL. */
  @Test
  @NeedsStore("mariadb")
  void everyCommandRunsOnMariaDb() throws InterruptedException {
    try (StoreServer server = Servers.mariadb().unsafeNoFsync().start()) {
      DatabaseTest.assertEveryCommandRuns(
          "mysql://tenure@" + server.address() + "/tenure", "billing");
    }
  }
}
