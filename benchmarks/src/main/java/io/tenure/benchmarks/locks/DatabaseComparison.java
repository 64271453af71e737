package io.tenure.benchmarks.locks;

import com.zaxxer.hikari.HikariDataSource;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Measures each {@link DatabaseLock} in turns on one server, which writes to its disk. Takes {@code
 * --warm-up}, {@code --seconds} and {@code --rounds} as {@link LockComparison} does.
 */
public final class DatabaseComparison {
  private static final int THREADS = 16;
  private static final int HAND_OVERS = 5;

  private record Round(double alone, double together, double handOverMillis) {}

  private record Peer(
      DatabaseLock lock,
      DatabaseLock.Client client,
      DatabaseLock.Client other,
      List<Round> rounds) {
    double median(ToDoubleFunction<Round> figure) {
      return DatabaseComparison.median(rounds.stream().mapToDouble(figure).toArray());
    }
  }

  private DatabaseComparison() {}

  /** Prints the table. */
  public static void main(String... args) throws Exception {
    System.out.print(table(Options.parse(args)));
  }

  static String table(Options options) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    List<Peer> peers = new ArrayList<>();
    try (StoreServer server = Servers.postgresql().start();
        HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl(server.url());
      // Tenure's two clients keep one each.
      pool.setMaximumPoolSize(THREADS + 2);
      JdbcTemplate jdbc = new JdbcTemplate(pool);
      jdbc.execute(DatabaseLock.TABLES);
      for (DatabaseLock lock : DatabaseLock.values()) {
        Peer peer =
            new Peer(lock, lock.client.apply(pool), lock.client.apply(pool), new ArrayList<>());
        peers.add(peer);
        perSecond(threads, peer, THREADS, options.warmUpSeconds() / 2);
        perSecond(threads, peer, 1, options.warmUpSeconds() / 2);
      }
      for (int round = 0; round < options.rounds(); round++) {
        for (Peer peer : peers) {
          peer.rounds.add(
              new Round(
                  perSecond(threads, peer, 1, options.seconds()),
                  perSecond(threads, peer, THREADS, options.seconds()),
                  handOverMillis(threads, peer)));
        }
      }
      for (Peer peer : peers) {
        peer.client.close();
        peer.other.close();
      }
      return server.description()
          + "\n\n| | 1 thread | 16 threads | Hand-over, ms |\n|---|--:|--:|--:|\n"
          + peers.stream().map(DatabaseComparison::line).collect(Collectors.joining());
    } finally {
      threads.shutdownNow();
    }
  }

  private static String line(Peer peer) {
    return String.format(
        Locale.ROOT,
        "| %s | %,.0f | %,.0f | %.1f |%n",
        peer.lock.title,
        peer.median(Round::alone),
        peer.median(Round::together),
        peer.median(Round::handOverMillis));
  }

  private static double median(double... figures) {
    Arrays.sort(figures);
    return (figures[(figures.length - 1) / 2] + figures[figures.length / 2]) / 2;
  }

  /** Each thread has a name of its own. */
  private static double perSecond(ExecutorService threads, Peer peer, int count, double seconds)
      throws Exception {
    long begun = System.nanoTime();
    List<Future<Integer>> running = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String name = "name-" + i;
      running.add(
          threads.submit(
              () -> {
                int cycles = 0;
                do {
                  peer.client.acquire(name).close();
                  cycles++;
                } while (System.nanoTime() - begun < seconds * 1e9);
                return cycles;
              }));
    }
    long cycles = 0;
    for (Future<Integer> one : running) {
      cycles += one.get();
    }
    return cycles * 1e9 / (System.nanoTime() - begun);
  }

  /**
   * From the beginning of a release until another client holds, spread over the pause of a poll.
   */
  private static double handOverMillis(ExecutorService threads, Peer peer) throws Exception {
    double[] millis = new double[HAND_OVERS];
    for (int i = 0; i < HAND_OVERS; i++) {
      AutoCloseable held = peer.client.acquire("passed");
      Future<Long> next =
          threads.submit(
              () -> {
                AutoCloseable own = peer.other.acquire("passed");
                long now = System.nanoTime();
                own.close();
                return now;
              });
      Thread.sleep(DatabaseLock.POLL_MILLIS * (2 * i + 1) / (2 * HAND_OVERS));
      long released = System.nanoTime();
      held.close();
      millis[i] = (next.get() - released) / 1e6;
      if (millis[i] < 0) {
        throw new IllegalStateException(peer.lock.title + " had two holders");
      }
    }
    return median(millis);
  }
}
