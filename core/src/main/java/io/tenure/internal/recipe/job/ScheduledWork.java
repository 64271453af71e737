package io.tenure.internal.recipe.job;

import static java.util.Objects.requireNonNull;

import io.tenure.LeaderLatch;
import io.tenure.Schedule;
import io.tenure.SingletonTask;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.recipe.election.QueuedLatch;
import io.tenure.internal.recipe.task.LatchTask;
import io.tenure.internal.recipe.task.TaskTerm;
import io.tenure.spi.ClientLog;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * A scheduled job in one replica. Each time that the replica becomes the job's leader, this class
 * runs a new {@link JobTerm}.
 */
public final class ScheduledWork implements TaskTerm.Work {
  private static final ClientLog log = ClientLog.of(SingletonTask.class);

  private final QueueContext context;
  private final Schedule schedule;
  private final SingletonTask.DueWork work;
  private volatile Optional<JobTerm> present = Optional.empty();

  private ScheduledWork(QueueContext context, Schedule schedule, SingletonTask.DueWork work) {
    this.context = context;
    this.schedule = requireNonNull(schedule, "schedule");
    this.work = requireNonNull(work, "work");
  }

  public static SingletonTask start(
      LeaderLatch latch, Schedule schedule, ZoneId zone, SingletonTask.DueWork work) {
    QueuedLatch own = LatchTask.own(latch);
    QueueContext context = own.context();
    String name = own.name();
    ScheduledWork job = new ScheduledWork(context, schedule, work);
    if (own.isStarted()) {
      throw new IllegalStateException(
          "SingletonTask.schedule needs an unstarted latch, but the latch of '"
              + name
              + "' was started already");
    }
    // Reject an invalid name or schedule now, instead of failing in every term.
    context.names.cell(ScheduleCell.RECORD + name);
    Instant next = ScheduleRecord.next(schedule, context.config.clock().instant());
    if (schedule == Schedule.never()) {
      log.info("job '{}' is switched off in this replica", name);
      return new ScheduledTask(SwitchedOffTask.start(own), StoreJobs.of(context), name);
    }
    log.info(
        "job '{}' is scheduled in the zone {}, and its next run is {}",
        name,
        zone,
        describe(next, zone));
    context.jobs.add(name);
    own.closed().thenRun(() -> context.jobs.remove(name));
    own.acceptCommands(() -> job.present.ifPresent(JobTerm::wake));
    return new ScheduledTask(
        LatchTask.run(own, SingletonTask.OnFailure.RETRY, job), StoreJobs.of(context), name);
  }

  private static String describe(Instant next, ZoneId zone) {
    return next.isAfter(LocalDateTime.MAX.toInstant(ZoneOffset.MAX))
        ? "never"
        : "at " + next.atZone(zone).toOffsetDateTime();
  }

  @Override
  public void run(TaskTerm term) {
    JobTerm job = new JobTerm(context, term, schedule, work);
    present = Optional.of(job);
    try {
      job.run();
    } finally {
      present = Optional.empty();
    }
  }

  @Override
  public boolean isFinishing() {
    return present.filter(JobTerm::isRunning).isPresent();
  }
}
