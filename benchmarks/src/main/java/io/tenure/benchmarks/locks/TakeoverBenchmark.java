package io.tenure.benchmarks.locks;

import io.tenure.CoordinationClient;
import io.tenure.JobStatus;
import io.tenure.Jobs;
import io.tenure.Schedule;
import io.tenure.testkit.FaultyBackend;
import io.tenure.testkit.StoreCall;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * Measures how long a new leader needs to read the 10,000 keys of a job, and how long a free lock
 * of the same client takes during and after that takeover. No key is due. It takes {@code
 * --stores}, {@code --rounds}, {@code --round-trip-ms}, and {@code --seconds} for the locks after a
 * takeover.
 */
public final class TakeoverBenchmark {
  private static final String JOB = "tenants";
  private static final int KEYS = 10_000;

  /** The API does not say when a leader has read all keys, so we count its requests. */
  private static final long READS_PER_KEY = 5;

  private static final Duration PATIENCE = Duration.ofMinutes(20);
  private static final long LOCK_PAUSE_MILLIS = 20;

  private TakeoverBenchmark() {}

  /** Prints the table. */
  public static void main(String... args) throws Exception {
    Options options = Options.parse(args);
    System.out.println("| Store | Takeover | A lock meanwhile | A lock afterwards |");
    System.out.println("|---|--:|--:|--:|");
    for (String store : options.stores()) {
      System.out.println(row(store, options, KEYS));
    }
    // The clients of some stores leave non-daemon threads behind.
    System.exit(0);
  }

  /** Measures one store. */
  static String row(String name, Options options, int keys) throws Exception {
    double[] seconds = new double[options.rounds()];
    List<Long> during = new ArrayList<>();
    List<Long> after = new ArrayList<>();
    Map<String, Schedule> schedules = dueTomorrow(keys);
    try (BusyStore store = BusyStore.start(name);
        SlowLink link = new SlowLink(store.server(), options.roundTrip())) {
      create(store, schedules);
      for (int round = 0; round < seconds.length; round++) {
        FaultyBackend backend = FaultyBackend.around(store.backend().apply(link));
        try (CoordinationClient client = CoordinationClient.create(backend)) {
          client.lock("first").acquire().close();
          long begunNanos = System.nanoTime();
          lead(client, schedules);
          during.addAll(
              lockUntil(client, () -> backend.calls(StoreCall.GET) >= READS_PER_KEY * keys));
          long endedNanos = System.nanoTime();
          seconds[round] = (endedNanos - begunNanos) / 1e9;
          after.addAll(
              lockUntil(client, () -> System.nanoTime() - endedNanos > options.seconds() * 1e9));
        }
      }
      return String.format(
          Locale.ROOT,
          "| %s | %.0f s | %s | %s |",
          store.title(),
          Turns.median(seconds),
          quantiles(during),
          quantiles(after));
    }
  }

  private static Map<String, Schedule> dueTomorrow(int keys) {
    Duration sinceEpoch = Duration.ofSeconds(Instant.now().getEpochSecond());
    Schedule daily = Schedule.every(Duration.ofDays(1));
    Schedule shifted = time -> daily.next(time.minus(sinceEpoch)).plus(sinceEpoch);
    Map<String, Schedule> schedules = new HashMap<>();
    for (int i = 0; i < keys; i++) {
      schedules.put("tenant-" + i, shifted);
    }
    return schedules;
  }

  /** Lets a first leader store the keys, without the round trip. This is also the warm-up. */
  private static void create(BusyStore store, Map<String, Schedule> schedules) throws Exception {
    try (SlowLink direct = new SlowLink(store.server(), Duration.ZERO);
        CoordinationClient client = CoordinationClient.create(store.backend().apply(direct))) {
      lead(client, schedules);
      // Keys with the same due time are stored in the order of their names.
      Jobs last = client.jobs().forKey(Collections.max(schedules.keySet()));
      lockUntil(client, () -> last.status(JOB).flatMap(JobStatus::nextDue).isPresent());
    }
  }

  private static void lead(CoordinationClient client, Map<String, Schedule> schedules) {
    client.jobs().named(JOB).scheduleEach(() -> schedules, (lease, key, due) -> {});
  }

  /** Keeps acquiring and releasing a lock, and returns the nanoseconds that each cycle took. */
  private static List<Long> lockUntil(CoordinationClient client, Callable<Boolean> isDone)
      throws Exception {
    List<Long> nanos = new ArrayList<>();
    long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
    do {
      long begunNanos = System.nanoTime();
      if (begunNanos - deadlineNanos > 0) {
        throw new IllegalStateException("the leader has not finished within " + PATIENCE);
      }
      client.lock("beside").acquire().close();
      nanos.add(System.nanoTime() - begunNanos);
      Thread.sleep(LOCK_PAUSE_MILLIS);
    } while (!isDone.call());
    return nanos;
  }

  private static String quantiles(List<Long> nanos) {
    return String.format(
        Locale.ROOT,
        "%.1f ms (%.0f)",
        Turns.quantileMillis(nanos, 0.5),
        Turns.quantileMillis(nanos, 0.99));
  }
}
