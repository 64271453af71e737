package io.tenure.examples;

import io.tenure.CoordinationClient;
import io.tenure.FencingToken;
import io.tenure.Schedule;
import io.tenure.SingletonTask;
import io.tenure.cron.Cron;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Shows a job that runs once for each scheduled time, on only one of many replicas. */
public final class ScheduledJobExample {
  private static final CountDownLatch RUNS = new CountDownLatch(2);

  private ScheduledJobExample() {}

  /** Schedules the job for every full second, and exits after two runs. */
  public static void main(String... args) throws InterruptedException {
    try (CoordinationClient client = CoordinationClient.create(Stores.fromArguments(args))) {
      Schedule schedule = Schedule.every(Duration.ofSeconds(1));
      client
          .jobs()
          .named("reports")
          .schedule(schedule, (lease, due) -> rebuild(lease.token(), due));
      RUNS.await(1, TimeUnit.MINUTES);
    }
  }

  /** Shows a job that must neither hang nor start twice. */
  static void sendInvoices(CoordinationClient client, SingletonTask.DueWork job) {
    client
        .jobs()
        .named("invoices")
        .timeLimit(Duration.ofMinutes(30))
        .attempts(1)
        .schedule(nightly(), job);
  }

  static Schedule nightly() {
    return Cron.schedule("0 2 * * *", ZoneId.of("Europe/Berlin"));
  }

  private static void rebuild(FencingToken token, Instant due) {
    System.out.println("rebuilding the reports of " + due + " under token " + token);
    RUNS.countDown();
  }
}
