package io.tenure.internal.recipe.job;

import io.tenure.LeaderLatch;
import io.tenure.Schedule;
import io.tenure.SingletonTask;
import io.tenure.internal.execution.Durations;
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
  private final JobDefinition job;
  private final Recovery recovery;
  private volatile Optional<JobRuns> present = Optional.empty();

  /** A schedule that follows the local time of a zone. */
  public interface Zoned extends Schedule {
    ZoneId zone();
  }

  private ScheduledWork(QueueContext context, JobDefinition job, Recovery recovery) {
    this.context = context;
    this.job = job;
    this.recovery = recovery;
  }

  public static SingletonTask start(
      LeaderLatch latch, Schedule schedule, SingletonTask.DueWork work) {
    return start(
        latch, new JobDefinition(schedule, work, JobDefinition.DEFAULT_ATTEMPTS, Optional.empty()));
  }

  static SingletonTask start(LeaderLatch latch, JobDefinition job) {
    QueuedLatch own = LatchTask.own(latch);
    QueueContext context = own.context();
    String name = own.name();
    Schedule schedule = job.schedule();
    if (own.isStarted()) {
      throw new IllegalStateException(
          "SingletonTask.schedule needs an unstarted latch, but the latch of '"
              + name
              + "' was started already");
    }
    // Reject an invalid name or schedule now, instead of failing in every term.
    JobCell.checkName(name);
    Instant next = JobProgress.next(schedule, context.config.clock().instant());
    if (schedule == Schedule.never()) {
      log.info("job '{}' is switched off in this replica", name);
      return new ScheduledTask(SwitchedOffTask.start(own), StoreJobs.of(context), name);
    }
    if (schedule instanceof FixedDelay fixed) {
      log.info(
          "job '{}' is scheduled with a fixed delay of {}", name, Durations.format(fixed.delay()));
    } else {
      ZoneId zone = schedule instanceof Zoned zoned ? zoned.zone() : ZoneId.of("UTC");
      log.info(
          "job '{}' is scheduled in the zone {}, and its next run is {}",
          name,
          zone,
          describe(next, zone));
    }
    ScheduledWork work = new ScheduledWork(context, job, Recovery.start(own));
    context.jobs.add(name);
    own.closed().thenRun(() -> context.jobs.remove(name));
    own.acceptCommands(() -> work.present.ifPresent(JobRuns::wake));
    return new ScheduledTask(
        LatchTask.run(own, SingletonTask.OnFailure.RETRY, work), StoreJobs.of(context), name);
  }

  private static String describe(Instant next, ZoneId zone) {
    return next.isAfter(LocalDateTime.MAX.toInstant(ZoneOffset.MAX))
        ? "never"
        : "at " + next.atZone(zone).toOffsetDateTime();
  }

  @Override
  public void run(TaskTerm term) {
    JobTerm leading = new JobTerm(context, term, job, recovery);
    present = Optional.of(leading.runs);
    try {
      leading.run();
    } finally {
      present = Optional.empty();
    }
  }

  @Override
  public boolean isFinishing() {
    return present.filter(JobRuns::isRunning).isPresent();
  }
}
