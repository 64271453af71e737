package io.tenure.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Prints, at the end of a build, the versions of the stores that the build's tests used. Each
 * module has recorded its versions in a file.
 */
public final class StoresTested {
  /**
   * How deep to search for the files {@code target/stores-tested.txt}. The deepest file is in a
   * module two directories below the root, such as {@code integrations/grpc}.
   */
  private static final int MAX_DEPTH = 4;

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
    }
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
        String list = line.replaceAll("^stores tested: (none)?|; left out on purpose.*", "");
        if (!list.isBlank()) {
          stores.addAll(List.of(list.split(", ")));
        }
      }
    }
    return stores;
  }
}
