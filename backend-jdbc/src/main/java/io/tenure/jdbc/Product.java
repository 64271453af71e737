package io.tenure.jdbc;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The supported databases. */
enum Product {
  MYSQL("MySQL", "com.mysql:mysql-connector-j"),
  MARIADB("MariaDB", "org.mariadb.jdbc:mariadb-java-client"),
  SQLITE("SQLite", "org.xerial:sqlite-jdbc"),
  H2("H2", "com.h2database:h2");

  private final String title;
  private final String driverArtifact;

  Product(String title, String driverArtifact) {
    this.title = title;
    this.driverArtifact = driverArtifact;
  }

  /** Finds a product by its scheme, or by the name that a JDBC driver reports. */
  static Optional<Product> named(String name) {
    return Stream.of(values()).filter(product -> product.title.equalsIgnoreCase(name)).findFirst();
  }

  String title() {
    return title;
  }

  String driverArtifact() {
    return driverArtifact;
  }

  String urlPrefix() {
    return "jdbc:" + title.toLowerCase(Locale.ROOT) + ":";
  }

  /** Returns whether the database always runs as a server, which can have replicas. */
  boolean isServer() {
    return this == MYSQL || this == MARIADB;
  }
}
