package io.tenure.testkit.server;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the program that runs a store's server, once per JVM. */
final class Programs {
  private static final Pattern VERSION =
      Pattern.compile("(?:etcd Version: |Consul v|\\(PostgreSQL\\) | server v=)(\\d+(?:\\.\\d+)+)");
  private static final ReentrantLock lock = new ReentrantLock();

  /** The programs that were found, by store and version. The lock guards this map. */
  private static final Map<List<Object>, Program> found = new HashMap<>();

  private Programs() {}

  /** Returns the program of a complete version, or of {@link Versions#ANY}. */
  static Program of(Store store, String version) {
    lock.lock();
    try {
      List<Object> key = List.of(store, version);
      Program program = found.get(key);
      if (program == null) {
        boolean any = version.equals(Versions.ANY);
        program = any && store == Store.ZOOKEEPER ? java() : find(store, version);
        found.put(key, program);
      }
      return program;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the program that runs ZooKeeper from this JVM's class path, which must have ZooKeeper
   * and two of its optional dependencies.
   */
  private static Program java() {
    for (String name :
        new String[] {
          ZooKeeperType.MAIN,
          "com.codahale.metrics.Reservoir",
          "org.xerial.snappy.SnappyInputStream"
        }) {
      try {
        Class.forName(name, false, Programs.class.getClassLoader());
      } catch (ClassNotFoundException e) {
        throw new IllegalStateException(
            "ZooKeeper runs from the class path of this JVM, which lacks "
                + name
                + ": add curator-test to the tests' dependencies, or set TENURE_ZOOKEEPER=host:port",
            e);
      }
    }
    return java(System.getProperty("java.class.path"), "", "processes from the class path");
  }

  private static Program java(String classPath, String version, String origin) {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    return new Program(java, List.of("-cp", classPath), version, origin);
  }

  private static Program find(Store store, String version) {
    try {
      if (store == Store.MARIADB || store == Store.MYSQL) {
        return MySqlPrograms.find(store);
      }
      return version.equals(Versions.ANY) ? installed(store) : exactly(store, version);
    } catch (IOException e) {
      throw new IllegalStateException(
          ("%1$s is not available: %2$s is not set; no container engine answers, or Testcontainers is"
                  + " not on the class path%5$s; and %4$s. Set %2$s=host:port, or put %3$s on the PATH,"
                  + " or start a container engine.")
              .formatted(
                  (store.title() + " " + version).strip(),
                  store.variable(),
                  programName(store),
                  e.getMessage(),
                  version.equals(Versions.ANY) ? "" : ", or its image is of another version"),
          e);
    }
  }

  private static Program installed(Store store) throws IOException {
    Optional<Program> onPath = installedOnPath(store);
    if (onPath.isPresent()) {
      return onPath.get();
    }
    return store == Store.POSTGRESQL
        ? exactly(store, Versions.resolve(store, "newest"))
        : debian(store);
  }

  private static Program debian(Store store) throws IOException {
    return store == Store.REDIS ? RedisType.debian() : DebianPackage.program(store);
  }

  private static String programName(Store store) {
    return switch (store) {
      case POSTGRESQL -> PostgresType.PROGRAM;
      case REDIS -> RedisType.PROGRAM;
      case MARIADB, MYSQL -> MySqlPrograms.programName(store);
      default -> store.id();
    };
  }

  private static Optional<Program> installedOnPath(Store store) throws IOException {
    Optional<Path> path = onPath(programName(store));
    return path.isEmpty()
        ? Optional.empty()
        : Optional.of(program(store, path.get(), version(store, path.get()), "on the PATH"));
  }

  private static Program program(Store store, Path path, String version, String origin)
      throws IOException {
    return switch (store) {
      case POSTGRESQL -> PostgresType.program(path.toRealPath(), version, origin);
      case REDIS -> RedisType.program(path, version, origin);
      default -> new Program(path, List.of(), version, origin);
    };
  }

  private static Program exactly(Store store, String version) throws IOException {
    if (store == Store.ZOOKEEPER) {
      Path jars = ServerBuilds.of(store, version).orElseThrow().get();
      return java(jars + "/*", version, "from Maven's repository");
    }
    Optional<Program> onPath =
        installedOnPath(store).filter(program -> program.version().equals(version));
    if (onPath.isPresent()) {
      return onPath.get();
    }
    Optional<ProgramBuild> build = ServerBuilds.of(store, version);
    if (build.isPresent()) {
      Path program = ServerBuilds.program(store, build.get().get());
      String origin = store == Store.POSTGRESQL ? "from Maven's repository" : "built with Go";
      return program(store, program, version, origin);
    }
    Program debian = debian(store);
    if (!debian.version().equals(version)) {
      throw new IOException(
          "Tenure has no Go module of that version, and Debian's is " + debian.version());
    }
    return debian;
  }

  /**
   * Returns the versions that need neither a build nor a download. The list is empty for ZooKeeper,
   * which by default runs from the class path.
   */
  static List<String> ready(Store store) {
    List<String> ready = new ArrayList<>();
    if (store == Store.ZOOKEEPER) {
      return ready;
    }
    try {
      installedOnPath(store).map(Program::version).ifPresent(ready::add);
      for (String version : Versions.tested(store)) {
        Optional<ProgramBuild> build = ServerBuilds.of(store, version);
        if (build.isPresent() && build.get().find().isPresent()) {
          ready.add(version);
        }
      }
      return ready;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot find out which " + store.title() + " there is", e);
    }
  }

  static Optional<Path> onPath(String name) {
    String path = System.getenv("PATH");
    return Stream.of((path == null ? "" : path).split(Pattern.quote(File.pathSeparator)))
        .filter(directory -> !directory.isEmpty())
        .map(directory -> Path.of(directory, name))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /** Reads the program's version, which also shows that it runs on this machine. */
  static String version(Store store, Path program) throws IOException {
    String answer =
        Command.run(program.toString(), store == Store.CONSUL ? "version" : "--version");
    Matcher matcher = VERSION.matcher(answer);
    if (!matcher.find()) {
      throw new IOException(program + " does not report its version, but: " + answer.strip());
    }
    return matcher.group(1);
  }
}
