package io.tenure.benchmarks.locks;

import com.zaxxer.hikari.HikariDataSource;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Measures each {@link DatabaseLock} in turn, on one server that writes to disk. The program takes
 * {@code --warm-up}, {@code --seconds} and {@code --rounds} as {@link LockComparison} does, and
 * {@code --names} and {@code --round-trip-ms} as {@link CasComparison} does.
 */
public final class DatabaseComparison {
  private static final int THREADS = 16;
  private static final int HAND_OVERS = 5;

  /**
   * The results of one round: cycles per second with one thread, with 16 threads, and with one
   * thread and a slow commit, followed by the handover time.
   */
  private record Round(double alone, double together, double slowCommit, double handOverMillis) {}

  private record Measured(
      DatabaseLock lock,
      DatabaseLock.Client client,
      DatabaseLock.Client other,
      List<Round> rounds) {
    double median(ToDoubleFunction<Round> figure) {
      return Turns.median(rounds.stream().mapToDouble(figure).toArray());
    }
  }

  private DatabaseComparison() {}

  /** Prints the table. */
  public static void main(String... args) throws Exception {
    System.out.print(table(Options.parse(args)));
  }

  static String table(Options options) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    List<Measured> all = new ArrayList<>();
    try (StoreServer server = Servers.postgresql().start();
        SlowLink link = new SlowLink(server, options.roundTrip());
        HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl(link.url());
      // The pool has a connection for each benchmark thread, and one more for each of Tenure's two
      // clients, which keep a connection for renewals.
      pool.setMaximumPoolSize(THREADS + 2);
      JdbcTemplate jdbc = new JdbcTemplate(pool);
      jdbc.execute(DatabaseLock.TABLES);
      jdbc.execute("ALTER SYSTEM SET commit_siblings = 0");
      for (DatabaseLock lock : DatabaseLock.values()) {
        Measured one =
            new Measured(lock, lock.client.apply(pool), lock.client.apply(pool), new ArrayList<>());
        all.add(one);
        Turns.perSecond(
            threads, one.client, THREADS, options.warmUpSeconds() / 2, options.newNames());
        Turns.perSecond(threads, one.client, 1, options.warmUpSeconds() / 2, options.newNames());
      }
      for (int round = 0; round < options.rounds(); round++) {
        measureRound(threads, all, jdbc, options);
      }
      for (Measured one : all) {
        one.client.close();
        one.other.close();
      }
      return server.description()
          + "\n\n| | 1 thread | 16 threads | 1 thread, commit of 1 ms | Hand-over, ms |\n"
          + "|---|--:|--:|--:|--:|\n"
          + all.stream().map(DatabaseComparison::line).collect(Collectors.joining())
          + ratios("Pool ÷ the best peer", all, DatabaseLock.TENURE, DatabaseLock.PEERS)
          + ratios("Pool ÷ ShedLock", all, DatabaseLock.TENURE, List.of(DatabaseLock.SHEDLOCK))
          + ratios(
              "Own connections ÷ ShedLock",
              all,
              DatabaseLock.TENURE_OWN,
              List.of(DatabaseLock.SHEDLOCK))
          + ratios(
              "Own connections ÷ pool", all, DatabaseLock.TENURE_OWN, List.of(DatabaseLock.TENURE));
    } finally {
      threads.shutdownNow();
    }
  }

  private static void measureRound(
      ExecutorService threads, List<Measured> all, JdbcTemplate jdbc, Options options)
      throws Exception {
    setCommitDelay(jdbc, 1_000);
    List<Double> slowCommit = new ArrayList<>();
    for (Measured one : all) {
      slowCommit.add(
          Turns.perSecond(threads, one.client, 1, options.seconds(), options.newNames()));
    }
    setCommitDelay(jdbc, 0);
    for (Measured one : all) {
      one.rounds.add(
          new Round(
              Turns.perSecond(threads, one.client, 1, options.seconds(), options.newNames()),
              Turns.perSecond(threads, one.client, THREADS, options.seconds(), options.newNames()),
              slowCommit.remove(0),
              handOverMillis(threads, one)));
    }
  }

  /** Sets a delay before each flush, which imitates a network disk or a synchronous standby. */
  private static void setCommitDelay(JdbcTemplate jdbc, int micros) throws InterruptedException {
    jdbc.execute("ALTER SYSTEM SET commit_delay = " + micros);
    jdbc.execute("SELECT pg_reload_conf()");
    while (!Integer.toString(micros)
        .equals(jdbc.queryForObject("SHOW commit_delay", String.class))) {
      Thread.sleep(1);
    }
  }

  private static String line(Measured one) {
    return String.format(
        Locale.ROOT,
        "| %s | %,.0f | %,.0f | %,.0f | %.1f |%n",
        one.lock.title,
        one.median(Round::alone),
        one.median(Round::together),
        one.median(Round::slowCommit),
        one.median(Round::handOverMillis));
  }

  /** Compares a lock with the best of some other locks, in each column. */
  private static String ratios(
      String title, List<Measured> all, DatabaseLock lock, List<DatabaseLock> others) {
    Measured own = all.stream().filter(one -> one.lock == lock).findAny().orElseThrow();
    List<Measured> rivals = all.stream().filter(one -> others.contains(one.lock)).toList();
    return String.format(
        Locale.ROOT,
        "| **%s** | %s | %s | %s | %s |%n",
        title,
        ratio(own, rivals, Round::alone, Comparator.naturalOrder()),
        ratio(own, rivals, Round::together, Comparator.naturalOrder()),
        ratio(own, rivals, Round::slowCommit, Comparator.naturalOrder()),
        ratio(own, rivals, Round::handOverMillis, Comparator.reverseOrder()));
  }

  /**
   * Divides a lock's figure by the best rival's figure in each round, and returns the median and
   * the quartiles of those ratios. Comparing within a round cancels out changes in the machine's
   * speed between rounds.
   */
  private static String ratio(
      Measured own,
      List<Measured> rivals,
      ToDoubleFunction<Round> figure,
      Comparator<Double> better) {
    List<Round> best =
        rivals.stream()
            .max(Comparator.comparing(one -> one.median(figure), better))
            .orElseThrow()
            .rounds;
    return Turns.ratio(
        own.rounds.stream().mapToDouble(figure).toArray(),
        best.stream().mapToDouble(figure).toArray());
  }

  /**
   * Returns the median time from the start of a release until another client holds the lock. The
   * releases are spread evenly over the polling interval.
   */
  private static double handOverMillis(ExecutorService threads, Measured one) throws Exception {
    double[] millis = new double[HAND_OVERS];
    for (int i = 0; i < HAND_OVERS; i++) {
      long waitMillis = DatabaseLock.POLL_MILLIS * (2 * i + 1) / (2 * HAND_OVERS);
      millis[i] = Turns.handOverMillis(threads, one.client, one.other, waitMillis);
    }
    return Turns.median(millis);
  }
}
