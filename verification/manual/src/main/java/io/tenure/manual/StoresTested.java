package io.tenure.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Prints, at the end of a build, the versions of the stores that the build's tests used, and the
 * stores that they did not use. Each module has recorded its versions in a file.
 */
public final class StoresTested {
  /**
   * How deep to search for the files {@code target/stores-tested.txt}. The deepest file is in a
   * module two directories below the root, such as {@code integrations/grpc}.
   */
  private static final int MAX_DEPTH = 4;

  private static final List<String> SERVERS =
      List.of(
          "PostgreSQL", "MySQL", "MariaDB", "Redis", "Kubernetes", "etcd", "ZooKeeper", "Consul");

  private StoresTested() {}

  /**
   * Prints the list of stores. The arguments are the repository's root directory and the time at
   * which the build started.
   */
  public static void main(String... args) throws IOException {
    SortedSet<String> stores = since(Instant.parse(args[1]), Path.of(args[0]));
    if (!stores.isEmpty()) {
      System.out.println("The tests used:");
      stores.forEach(store -> System.out.println("  " + store));
      List<String> untested = untested(stores);
      if (!untested.isEmpty()) {
        System.out.printf(
            "The backends for these stores were not tested on a server: %s. CONTRIBUTING.md says which commands test them.%n",
            String.join(", ", untested));
      }
    }
  }

  /** Returns the stores that have a backend, but are not among the servers that the tests used. */
  static List<String> untested(Set<String> used) {
    return SERVERS.stream().filter(it -> used.stream().noneMatch(u -> u.startsWith(it))).toList();
  }

  /**
   * Reads the files {@code target/stores-tested.txt} below a directory, except for those that an
   * earlier build left behind.
   */
  static SortedSet<String> since(Instant start, Path root) throws IOException {
    List<Path> records;
    try (Stream<Path> found =
        Files.find(
            root,
            MAX_DEPTH,
            (file, attributes) ->
                file.endsWith("target/stores-tested.txt")
                    && !attributes.lastModifiedTime().toInstant().isBefore(start))) {
      records = found.toList();
    }
    SortedSet<String> stores = new TreeSet<>();
    for (Path record : records) {
      for (String line : Files.readAllLines(record)) {
        String list =
            line.replaceAll("^stores tested: (none)?|; left out on purpose.*|^not tested: .*", "");
        if (!list.isBlank()) {
          stores.addAll(List.of(list.split(", ")));
        }
      }
    }
    return stores;
  }
}
