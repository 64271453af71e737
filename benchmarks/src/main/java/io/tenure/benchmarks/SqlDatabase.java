package io.tenure.benchmarks;

import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import java.util.List;

/// The databases on which the guards are measured.
final class SqlDatabase {
  static final List<String> NAMES = List.of("postgresql", "mariadb", "mysql");

  private SqlDatabase() {}

  /// Starts a server that writes each commit to disk.
  static StoreServer start(String name) {
    return switch (name) {
      case "postgresql" -> Servers.postgresql().start();
      case "mariadb" -> Servers.mariadb().start();
      case "mysql" -> Servers.mysql().start();
      default ->
          throw new IllegalArgumentException("the databases are " + NAMES + ", not '" + name + "'");
    };
  }
}
