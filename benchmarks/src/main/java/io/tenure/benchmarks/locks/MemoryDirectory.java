package io.tenure.benchmarks.locks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps the servers' data in a RAM disk on Linux, until this object is closed. Consul always waits
 * for the disk, so the benchmark would otherwise measure the disk's speed.
 */
record MemoryDirectory(Optional<Path> directory) implements AutoCloseable {
  private static final Path SHARED_MEMORY = Path.of("/dev/shm");

  /** Creates the directory. Call this method before the first server starts. */
  static MemoryDirectory use() throws IOException {
    if (!Files.isWritable(SHARED_MEMORY)) {
      return new MemoryDirectory(Optional.empty());
    }
    Path directory = Files.createTempDirectory(SHARED_MEMORY, "tenure-benchmarks-");
    System.setProperty("tenure.servers.dir", directory.resolve("servers").toString());
    return new MemoryDirectory(Optional.of(directory));
  }

  String describe() {
    return directory.isPresent() ? "in memory" : "on disk";
  }

  @Override
  public void close() throws IOException {
    if (directory.isEmpty()) {
      return;
    }
    try (Stream<Path> found = Files.walk(directory.get())) {
      List<Path> deepestFirst = found.sorted(Comparator.reverseOrder()).toList();
      for (Path path : deepestFirst) {
        Files.deleteIfExists(path);
      }
    }
  }
}
