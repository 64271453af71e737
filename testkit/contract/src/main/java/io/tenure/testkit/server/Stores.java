package io.tenure.testkit.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which stores a run selects and which stores it has tested. When the JVM ends, one line
 * lists every store that was used, with its version and origin, and every store that was excluded.
 * A further line names each store that was not tested because its server takes minutes to build.
 * The lines go to standard error, and are appended to {@code target/stores-tested.txt}.
 */
public final class Stores {
  private static final Logger log = LoggerFactory.getLogger(Stores.class);
  private static final String PROPERTY = "tenure.stores";
  private static final List<String> KNOWN =
      List.of(
          "memory",
          "etcd",
          "consul",
          "zookeeper",
          "postgresql",
          "redis",
          "mariadb",
          "mysql",
          "sqlite",
          "h2",
          KubernetesServer.ID);

  private static final Report report = new Report();

  private Stores() {}

  /**
   * Returns whether a run includes a store. A run includes every store, unless the system property
   * {@code tenure.stores} has a comma-separated list of stores. The summary at the end of the run
   * reports the excluded stores. This project's build sets the property from {@code
   * -Dstores=memory,etcd}.
   *
   * @param store {@code memory}, {@code etcd}, {@code consul}, {@code zookeeper}, {@code
   *     postgresql}, {@code redis}, {@code mariadb}, {@code mysql}, {@code sqlite}, {@code h2} or
   *     {@code kubernetes}
   * @return false if the property is set and does not name the store
   * @throws IllegalArgumentException if there is no such store, or the property names an unknown
   *     one
   */
  public static boolean isSelected(String store) {
    boolean selected = isSelected(store, System.getProperty(PROPERTY, ""));
    if (!selected) {
      note(report.leaveOut(store));
    }
    return selected;
  }

  static boolean isSelected(String store, String property) {
    check(store, "no such store");
    Set<String> chosen =
        Stream.of(property.toLowerCase(Locale.ROOT).split(","))
            .map(String::strip)
            .filter(name -> !name.isEmpty())
            .collect(Collectors.toSet());
    chosen.forEach(name -> check(name, "-Dstores names no store"));
    return chosen.isEmpty() || chosen.contains(store);
  }

  private static void check(String store, String what) {
    if (!KNOWN.contains(store)) {
      throw new IllegalArgumentException(
          "%s: \"%s\" (allowed: %s)".formatted(what, store, String.join(", ", KNOWN)));
    }
  }

  /**
   * Records that a store is being tested. {@link io.tenure.testkit.BackendContract} and the servers
   * of this package call it.
   *
   * @param description the store with its version and origin, for example "ZooKeeper 3.9.5 (in this
   *     JVM)"
   */
  public static void tested(String description) {
    note(report.use(Objects.requireNonNull(description, "description")));
  }

  /** Records that a store is not tested, since its server takes too long to build for this run. */
  static void notTested(String title) {
    note(report.miss(title));
  }

  private static void note(boolean first) {
    if (first) {
      Runtime.getRuntime().addShutdownHook(new Thread(Stores::write, "testkit-stores-tested"));
    }
  }

  private static void write() {
    String line = report.line();
    // Write directly to the file descriptor, because Maven captures System.err and would attribute
    // the line to the last test.
    new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8).println(line);
    Path file = Directories.servers().resolveSibling("stores-tested.txt");
    try {
      Files.createDirectories(file.getParent());
      if (isOfAnEarlierBuild(file)) {
        Files.delete(file);
      }
      Files.writeString(
          file, line + "\n", UTF_8, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      log.warn("{} cannot be written", file, e);
    }
  }

  /**
   * Returns whether the file predates this build. This project's build sets the system property
   * {@code tenure.build.start} to its start time. Without that property, no file counts as old, so
   * the file grows until it is deleted.
   */
  private static boolean isOfAnEarlierBuild(Path file) throws IOException {
    String start = System.getProperty("tenure.build.start");
    return start != null
        && Files.exists(file)
        && Files.getLastModifiedTime(file).toInstant().isBefore(Instant.parse(start));
  }

  /** The stores that were used or excluded, in the order of their first use. */
  static final class Report {
    private final Set<String> used = new LinkedHashSet<>();
    private final Set<String> leftOut = new LinkedHashSet<>();
    private final Set<String> missing = new LinkedHashSet<>();

    /** Adds a used store, and returns whether the whole report was empty before. */
    synchronized boolean use(String description) {
      boolean first = isEmpty();
      used.add(description);
      return first;
    }

    /** Adds an excluded store, and returns whether the whole report was empty before. */
    synchronized boolean leaveOut(String store) {
      boolean first = isEmpty();
      leftOut.add(store);
      return first;
    }

    /**
     * Adds a store that was not tested because its server is missing, and returns whether the whole
     * report was empty before.
     */
    synchronized boolean miss(String title) {
      boolean first = isEmpty();
      missing.add(title);
      return first;
    }

    private boolean isEmpty() {
      return used.isEmpty() && leftOut.isEmpty() && missing.isEmpty();
    }

    synchronized String line() {
      return "stores tested: "
          + (used.isEmpty() ? "none" : String.join(", ", used))
          + (leftOut.isEmpty() ? "" : "; left out on purpose: " + String.join(", ", leftOut))
          + missing.stream().map(title -> "\nnot tested: " + title).collect(Collectors.joining());
    }
  }
}
