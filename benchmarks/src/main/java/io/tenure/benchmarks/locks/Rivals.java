package io.tenure.benchmarks.locks;

import io.tenure.benchmarks.locks.ComparedStore.Library;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Tenure and the lock that people commonly use on a store, with that store's running server.
///
/// @param store the server's name and version
/// @param label the short name of the peer in the chart
/// @param stop stops the server
record Rivals(
    String store, LockImplementation tenure, LockImplementation peer, String label, Runnable stop)
    implements AutoCloseable {
  static final List<String> STORES =
      List.of(
          "postgresql",
          "mariadb",
          "mongodb",
          "redis",
          "etcd",
          "zookeeper",
          "consul",
          "kubernetes",
          "sqlite");

  static Rivals start(String store, Duration roundTrip) throws IOException {
    if (List.of("kubernetes", "sqlite").contains(store) && !roundTrip.isZero()) {
      throw new IllegalArgumentException("--round-trip-ms does not work for " + store);
    }
    return switch (store) {
      case "postgresql", "mariadb", "mongodb", "redis" -> of(ComparedStore.start(store, roundTrip));
      case "etcd", "zookeeper", "consul" -> of(BenchmarkStore.start(store, roundTrip));
      case "kubernetes" -> KubernetesRivals.start();
      case "sqlite" -> SqliteRivals.start();
      default -> throw new IllegalArgumentException("the stores are " + STORES + ", not " + store);
    };
  }

  private static Rivals of(ComparedStore store) {
    LockImplementation peer = of(store.peers().getFirst());
    return new Rivals(
        store.server().description(), of(store.tenure()), peer, library(peer), store::close);
  }

  private static LockImplementation of(Library library) {
    return new LockImplementation(library.title(), library.clients()::get);
  }

  private static Rivals of(BenchmarkStore store) {
    LockImplementation peer = store.peer();
    return new Rivals(
        store.server().description(), store.tenure(), peer, library(peer), store::close);
  }

  /// Returns the library's name without the lock's class, as in "Redisson" for "Redisson RLock".
  private static String library(LockImplementation lock) {
    return lock.name().replaceFirst(" .*", "");
  }

  /// Measures the rate of one library.
  @FunctionalInterface
  interface Rate {
    double during(double seconds) throws Exception;
  }

  /// Warms Tenure and its peer up, lets them take turns, and returns the row of a table.
  String compare(Options options, Rate ofTenure, Rate ofPeer) throws Exception {
    ofTenure.during(options.warmUpSeconds());
    ofPeer.during(options.warmUpSeconds());
    double[] own = new double[options.rounds()];
    double[] other = new double[options.rounds()];
    for (int round = 0; round < options.rounds(); round++) {
      own[round] = ofTenure.during(options.seconds());
      other[round] = ofPeer.during(options.seconds());
    }
    return String.format(
        Locale.ROOT,
        "| %s | %s | %,.0f | %,.0f | %s |",
        store.replaceFirst(" \\(.*", ""),
        label,
        Turns.median(other),
        Turns.median(own),
        Turns.ratio(own, other));
  }

  @Override
  public void close() {
    stop.run();
  }
}
