package io.tenure.jdbc;

import static io.tenure.internal.testkit.MySqlCommands.asRoot;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.spi.StoreException.Outcome;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.ServerSetup;
import io.tenure.testkit.server.Servers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("release")
@NeedsStore("mysql")
class MySqlTest extends IdentityContract {
  @Override
  ServerSetup setup() {
    return Servers.mysql();
  }

  @Test
  void withGroupReplicationEveryRowOfASwapChanges() throws Exception {
    asRoot(server, "INSTALL PLUGIN group_replication SONAME 'group_replication.so'");
    closing(() -> asRoot(server, "UNINSTALL PLUGIN group_replication"));

    assertThat(driver(JdbcBackend.connect(url)).allowsUnchangedRecords()).isFalse();
  }

  @Test
  void mariaDbsDriverWithoutTlsLearnsHowToProtectThePassword() {
    asRoot(
        server,
        "CREATE USER " + database + " IDENTIFIED BY 'canary'",
        "GRANT ALL ON %1$s.* TO %1$s".formatted(database));
    String address =
        "jdbc:mariadb://%1$s/%2$s?user=%2$s&password=canary".formatted(server.address(), database);
    assertFails(
        Outcome.NOT_DONE, "sslMode=VERIFY_IDENTITY", () -> driver(JdbcBackend.connect(address)));
  }
}
