package io.tenure.benchmarks.locks;

import io.tenure.benchmarks.locks.ComparedStore.Library;
import java.time.Duration;
import java.util.List;

/**
 * Tenure and the lock that people commonly use on a store, with that store's running server.
 *
 * @param store the server's name and version
 * @param stop stops the server
 */
record Rivals(String store, LockImplementation tenure, LockImplementation peer, Runnable stop)
    implements AutoCloseable {
  private static final List<String> STORES =
      List.of("postgresql", "mariadb", "redis", "etcd", "zookeeper", "consul");

  static Rivals start(String store, Duration roundTrip) {
    return switch (store) {
      case "postgresql", "mariadb", "redis" -> of(ComparedStore.start(store, roundTrip));
      case "etcd", "zookeeper", "consul" -> {
        if (!roundTrip.isZero()) {
          throw new IllegalArgumentException(
              "--round-trip-ms works for postgresql, mariadb and redis, but not for " + store);
        }
        yield of(BenchmarkStore.start(store));
      }
      default -> throw new IllegalArgumentException("the stores are " + STORES + ", not " + store);
    };
  }

  private static Rivals of(ComparedStore store) {
    return new Rivals(
        store.server().description(), of(store.tenure()), of(store.peers().get(0)), store::close);
  }

  private static LockImplementation of(Library library) {
    return new LockImplementation(library.title(), library.clients()::get);
  }

  private static Rivals of(BenchmarkStore store) {
    LockImplementation peer =
        store.implementations().stream().filter(it -> !it.isLimit()).findFirst().orElseThrow();
    return new Rivals(store.store(), store.tenure(), peer, store::close);
  }

  @Override
  public void close() {
    stop.run();
  }
}
