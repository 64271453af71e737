package io.tenure.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.spi.StoreException.Outcome;
import io.tenure.testkit.server.NeedsStore;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
@NeedsStore("h2")
class H2Test extends DriverContract {
  @Override
  String newDatabase(Path directory) throws SQLException {
    String database = "jdbc:h2:mem:" + directory.getFileName();
    // The database lives as long as this connection.
    closing(DriverManager.getConnection(database));
    return database;
  }

  @Test
  void theTableIsInTheNamedSchema() throws Exception {
    JdbcBackend backend = JdbcBackend.builder(url).schema("LOCKS").build();
    assertFails(Outcome.REFUSED, "CREATE TABLE IF NOT EXISTS \"LOCKS\".", () -> driver(backend));

    execute("CREATE SCHEMA locks");
    driver(backend).create(Map.of("a", stored(1)));

    assertThat(tags(driver(JdbcBackend.connect(url)), "a")).containsExactly(0L);
  }
}
