package io.tenure.benchmarks.locks;

import com.zaxxer.hikari.HikariDataSource;
import io.tenure.jdbc.JdbcBackend;
import io.tenure.spi.Backend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Sets up Tenure and ShedLock on SQLite. Each has its own file in {@code target}, in WAL mode, and
 * syncs each commit to disk.
 */
final class SqliteRivals {
  private SqliteRivals() {}

  static Rivals start() throws IOException {
    Path directory =
        Files.createTempDirectory(Files.createDirectories(Path.of("target")), "sqlite");
    Backend backend = JdbcBackend.connect("jdbc:sqlite:" + directory.resolve("tenure.db"));

    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:sqlite:" + directory.resolve("shedlock.db") + "?journal_mode=WAL");
    // SQLite has one writer. With more connections, ShedLock's threads would sleep and retry.
    pool.setMaximumPoolSize(1);
    JdbcTemplate sql = new JdbcTemplate(pool);
    sql.execute(
        """
        CREATE TABLE shedlock (name TEXT PRIMARY KEY, locked_by TEXT, locked_at TIMESTAMP,
          lock_until TIMESTAMP)""");

    // The clients share a provider, because a second one would fail on SQLite's duplicate key.
    JdbcTemplateLockProvider provider = new JdbcTemplateLockProvider(sql);

    return new Rivals(
        "SQLite " + sql.queryForObject("SELECT sqlite_version()", String.class),
        LockImplementations.tenure(backend),
        // ShedLock cannot use SQLite's clock, and all clients of a file share their host's clock.
        new LockImplementation("ShedLock", () -> DatabaseLock.shedLock(provider)),
        "ShedLock",
        pool::close);
  }
}
