package io.tenure.testkit.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** How the versions of the stores are built that the machine does not have. */
final class ServerBuilds {
  private ServerBuilds() {}

  /** The build of a version; empty if we have no Go module for it. */
  static Optional<ProgramBuild> of(Store store, String version) throws IOException {
    return switch (store) {
      case ETCD, CONSUL -> GoPrograms.of(ServerBuilds.class, store.id() + "-" + version);
      case REDIS, MARIADB, MYSQL -> Optional.empty();
      case ZOOKEEPER ->
          fetched(
              store,
              version,
              "mvn",
              "-B",
              "-q",
              "-Dzookeeper.version=" + version,
              "dependency:copy-dependencies");
      // The archive in the jar is of a kind that Maven does not read.
      case POSTGRESQL ->
          fetched(
              store,
              version,
              "sh",
              "-ec",
              "mvn -B -q -Dpostgresql.version="
                  + version
                  + " dependency:unpack-dependencies; cd bin; tar -xJf *.txz; rm *.txz");
    };
  }

  private static Optional<ProgramBuild> fetched(Store store, String version, String... command)
      throws IOException {
    String pom = ProgramBuild.resource(ServerBuilds.class, store.id() + "/pom.xml").orElseThrow();
    return Optional.of(
        new ProgramBuild(store.id() + "-" + version, Map.of("pom.xml", pom), List.of(command)));
  }

  /** etcd's main package is called after its module: go.etcd.io/etcd/server/v3. */
  static Path program(Store store, Path directory) {
    return switch (store) {
      case ETCD -> directory.resolve("server");
      case POSTGRESQL -> directory.resolve("bin").resolve(PostgresType.PROGRAM);
      default -> directory.resolve(store.id());
    };
  }
}
