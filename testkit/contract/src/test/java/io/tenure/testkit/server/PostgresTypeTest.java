package io.tenure.testkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NeedsStore("postgresql")
@Tag("full")
class PostgresTypeTest {
  @Test
  void aKilledServerStartsAgainAlthoughAnotherProcessHasItsId() throws IOException {
    PostgresType type = new PostgresType();
    Process other = ChildProcesses.start(new ProcessBuilder("cat"));
    try (StoreServer server = Servers.postgresql().processes().unsafeNoFsync().start()) {
      Path lock = Path.of(type.ask(server.address(), "SHOW data_directory"), "postmaster.pid");
      server.kill();
      Files.writeString(lock, Files.readString(lock).replaceFirst("\\d+", "" + other.pid()));

      server.start();
      server.awaitReady();

      assertThat(type.ask(server.address(), "SELECT 1")).isEqualTo("1");
    } finally {
      other.destroy();
    }
  }
}
