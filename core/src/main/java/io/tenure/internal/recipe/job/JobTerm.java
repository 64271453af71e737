package io.tenure.internal.recipe.job;

import io.tenure.CoordinationEvent;
import io.tenure.Schedule;
import io.tenure.internal.execution.Durations;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.recipe.task.TaskTerm;
import io.tenure.spi.ClientLog;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Decides what a job does next, during one term. {@link #step} implements the table of states in
 * the package's overview. Only the job's thread uses this class.
 */
final class JobTerm {
  private static final ClientLog log = ClientLog.of("io.tenure.ScheduledWork");

  /** A waiting job reads the wall clock this often, because the clock may be changed meanwhile. */
  private static final long CLOCK_CHECK_NANOS = TimeUnit.MINUTES.toNanos(1);

  final JobRuns runs;

  private final QueueContext context;
  private final InstantSource clock;
  private final TaskTerm term;
  private final String name;
  private final Schedule schedule;
  private final Recovery recovery;
  private final Recovery.Memory memory;
  private boolean wasPaused;

  /** A time at which the job was certainly still paused, by this leader's clock. */
  private Instant stillPaused = Instant.MIN;

  JobTerm(QueueContext context, TaskTerm term, JobDefinition job, Recovery recovery) {
    this.context = context;
    this.clock = context.config.clock();
    this.term = term;
    this.name = term.lease.name();
    this.schedule = job.schedule();
    this.recovery = recovery;
    this.memory = recovery.remember(term.lease);
    this.runs = new JobRuns(context, term, job, memory);
  }

  void run() {
    try {
      while (term.isActive()) {
        Optional<JobProgress> stored = runs.progress.read().map(JobProgress::decode);
        stored.ifPresent(record -> memory.progress = Optional.of(record));
        Instant now = clock.instant();
        if (stored.isEmpty() && recovery.isExpected(term.lease)) {
          term.pause(context.config.renewEveryNanos(), new CompletableFuture<Void>());
        } else if (stored.isEmpty()) {
          runs.progress.write(JobProgress.begun(now, schedule));
        } else if (stored.get().isAheadOf(now, schedule)) {
          reportClockBehindRecord(stored.get(), now);
          return;
        } else if (!runs.planned.hasBegun()) {
          runs.planned.begin(runs.progress, stored.get(), now);
        } else {
          step(stored.get(), now);
        }
      }
    } finally {
      context.problems.clear(pauseProblem());
    }
  }

  /** Takes the next step, which is to give a run up, obey a command, make an attempt, or wait. */
  private void step(JobProgress record, Instant now) {
    runs.planned.refreshUpcoming(record.done());
    Optional<Instant> due = record.due(schedule, now);
    if (runs.woken().isDone() || due.isPresent() || runs.commands.known().request().isPresent()) {
      runs.readCommands();
    }
    JobCommands told = runs.commands.known();
    Optional<OpenRun> over =
        record.openRun().filter(runs::isOver).or(() -> told.manualRun().filter(runs::isOver));
    if (over.isPresent()) {
      runs.giveUp(record, over.get());
    } else if (told.cancelled().isPresent()) {
      runs.commands.write(told.withoutCancel());
    } else if (told.resumed().isPresent()) {
      resume(record, told.resumed().get(), now);
    } else {
      showPause(told.paused());
      Optional<OpenRun> open = told.manualRun().or(record::openRun);
      runs.journal.plan(record.first(schedule), wasPaused, open, open.flatMap(runs::retryAt));
      long retryInNanos = open.map(runs::retryInNanos).orElse(0L);
      if (told.manualRun().isEmpty() && (wasPaused || due.isEmpty())) {
        await(record);
      } else if (retryInNanos > 0) {
        term.pause(retryInNanos, runs.woken());
      } else if (told.manualRun().isPresent()) {
        runs.runManually(record, told.manualRun().get());
      } else {
        runs.runScheduled(record, due.orElseThrow());
      }
    }
  }

  /**
   * Drops the due times of a pause, and an open run that one of them has superseded. The time
   * {@code resumed} comes from the operator's clock, so it is corrected if this leader knows that
   * it is too early or too late.
   */
  private void resume(JobProgress record, Instant resumed, Instant now) {
    Instant end = resumed.isAfter(now) ? now : JobProgress.later(resumed, stillPaused);
    Optional<OpenRun> superseded =
        record.openRun().filter(run -> !JobProgress.next(schedule, run.due()).isAfter(end));
    if (superseded.isPresent()) {
      runs.giveUp(record.since(end), superseded.get());
    } else if (runs.progress.write(record.resumed(end, schedule))) {
      runs.commands.write(runs.commands.known().withoutResumption());
    }
  }

  private void showPause(Optional<Instant> since) {
    if (since.isPresent() != wasPaused) {
      log.info("job '{}' is {}", name, since.isPresent() ? "paused" : "resumed");
    }
    wasPaused = since.isPresent();
    since.ifPresentOrElse(
        time ->
            context.problems.report(pauseProblem(), "job '" + name + "' is paused since " + time),
        () -> context.problems.clear(pauseProblem()));
  }

  private String pauseProblem() {
    return "pause of '" + name + "'";
  }

  /**
   * Waits until a run is due, an operator has a command, or the term ends. The wait sends no
   * requests to the store.
   */
  private void await(JobProgress record) {
    Instant due = wasPaused ? Instant.MAX : record.first(schedule);
    Instant now = clock.instant();
    while (now.isBefore(due)
        && !runs.woken().isDone()
        && !record.isAheadOf(now, schedule)
        && term.pause(Math.min(nanosUntil(due, now), CLOCK_CHECK_NANOS), runs.woken())) {
      now = clock.instant();
    }
    // An idle leader learns of a command within a renewal interval, and so well within a TTL.
    stillPaused = wasPaused ? now.minusNanos(context.config.ttlNanos()) : Instant.MIN;
  }

  private static long nanosUntil(Instant later, Instant now) {
    return Durations.nanos(Duration.between(now, later));
  }

  /**
   * Reports that the job's stored progress lies in the future according to this host's clock. The
   * caller then ends the job's work, which makes this replica resign, so that a replica with a
   * different clock can lead.
   */
  private void reportClockBehindRecord(JobProgress record, Instant now) {
    String sentence =
        ("the schedule of '%s' has run up to %s, but this host's clock is at %s, so one of the"
                + " clocks is wrong; if it was that of an earlier leader, run 'tenure job reset',"
                + " or delete the cell '%s'")
            .formatted(name, record.latest(), now, JobCell.PROGRESS + name);
    context.problems.report("election '" + name + "'", sentence);
    context.events.emit(
        new CoordinationEvent.TaskFailed(
            name, term.lease.token(), new IllegalStateException(sentence)));
  }
}
