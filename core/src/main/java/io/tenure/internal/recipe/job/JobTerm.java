package io.tenure.internal.recipe.job;

import io.tenure.CoordinationEvent;
import io.tenure.JobRun;
import io.tenure.Schedule;
import io.tenure.SingletonTask;
import io.tenure.Versioned;
import io.tenure.internal.execution.Durations;
import io.tenure.internal.execution.EventLog;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.recipe.task.TaskTerm;
import io.tenure.spi.ClientLog;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs a job's work once for each due time and each manual request, during one term. All methods
 * except {@link #wake} and {@link #isRunning} run in the term's thread.
 */
final class JobTerm {
  private static final ClientLog log = ClientLog.of("io.tenure.ScheduledWork");

  private static final int MAX_STARTS = 3;

  /** A waiting job reads the wall clock this often, because the clock may be changed meanwhile. */
  private static final long CLOCK_CHECK_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * The maximum pause before a failed run is retried. The pause is shorter if the next run is due
   * soon.
   */
  private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final QueueContext context;
  private final InstantSource clock;
  private final TaskTerm term;
  private final String name;
  private final Schedule schedule;
  private final SingletonTask.DueWork work;
  private final ScheduleCell progress;
  private final ScheduleCell changes;
  private final UpcomingCell upcoming;
  private final CommandCell commands;
  private final RunJournal journal;
  private volatile boolean running;

  /** Completes when an operator may have stored a new command since the commands were last read. */
  private volatile CompletableFuture<Boolean> woken = CompletableFuture.completedFuture(true);

  /**
   * The history of the job's schedules, as it was stored through {@link #changes}. It is empty
   * until this leader has recorded its own schedule in that history.
   */
  private Optional<ScheduleChanges> known = Optional.empty();

  private boolean wasPaused;

  JobTerm(QueueContext context, TaskTerm term, Schedule schedule, SingletonTask.DueWork work) {
    this.context = context;
    this.clock = context.config.clock();
    this.term = term;
    this.name = term.lease.name();
    this.schedule = schedule;
    this.work = work;
    this.progress = new ScheduleCell(context, term, ScheduleCell.RECORD);
    this.changes = new ScheduleCell(context, term, ScheduleCell.CHANGES);
    this.upcoming =
        new UpcomingCell(new ScheduleCell(context, term, ScheduleCell.UPCOMING), schedule);
    this.commands = new CommandCell(new ScheduleCell(context, term, ScheduleCell.COMMANDS));
    this.journal = new RunJournal(context, term.lease);
  }

  void wake() {
    woken.complete(true);
  }

  boolean isRunning() {
    return running;
  }

  void run() {
    try {
      while (term.isActive()) {
        Optional<ScheduleRecord> stored = progress.read().map(ScheduleRecord::decode);
        Instant now = clock.instant();
        if (stored.isEmpty()) {
          progress.write(ScheduleRecord.begun(now));
        } else if (stored.get().isAheadOf(now, schedule)) {
          reportClockBehindRecord(stored.get(), now);
          return;
        } else if (known.isEmpty()) {
          begin(stored.get(), now);
        } else {
          step(stored.get(), now);
        }
      }
    } finally {
      context.problems.clear(pauseProblem());
    }
  }

  /**
   * Records this leader's schedule in the store. If the schedule differs from the previous leader's
   * schedule, due times before now are not caught up. If an operator changes one of the job's
   * stored values in the meantime, the write fails and {@code known} stays empty, so the caller
   * tries again.
   */
  private void begin(ScheduleRecord record, Instant now) {
    String id = ScheduleChanges.id(schedule);
    Optional<UpcomingTimes> planned = upcoming.read();
    Optional<Versioned> stored = changes.read();
    Optional<ScheduleChanges> before = stored.flatMap(ScheduleChanges::decode);
    ScheduleChanges next =
        before.map(it -> it.ledBy(id, now)).orElseGet(() -> ScheduleChanges.first(id, now));
    ScheduleRecord follows = record;
    if (stored.filter(it -> ScheduleChanges.wasOff(it, now)).isPresent()) {
      // The job was switched off, so missed times and any unfinished run are dropped.
      follows = ScheduleRecord.begun(record.since(now).done());
    } else if (before.map(next::isChangeOf).orElseGet(() -> !record.isOf(schedule))) {
      follows = record.since(now);
    } else if (planned.isPresent() && before.map(it -> it.latest().equals(id)).orElse(true)) {
      follows = planned.get().restrict(record, schedule, now);
    }
    if (!follows.equals(record)) {
      log.info(
          "job '{}' has a new schedule or was switched on, so earlier times are not caught up",
          name);
    }
    if ((follows.equals(record) || progress.write(follows))
        && (before.equals(Optional.of(next)) || changes.write(next))) {
      known = Optional.of(next);
    }
  }

  /** Takes the next step, which is to obey a command, make one attempt at a run, or wait. */
  private void step(ScheduleRecord record, Instant now) {
    upcoming.refresh(record.done());
    Optional<Instant> due = record.due(schedule, now);
    if (woken.isDone() || due.isPresent() || commands.known().requested().isPresent()) {
      woken = new CompletableFuture<>();
      commands.read();
    }
    JobCommands told = commands.known();
    if (told.resumed().isPresent()) {
      dropPausedTimes(record, told.resumed().get(), now);
      return;
    }
    showPause(told.paused());
    journal.plan(record.first(schedule), wasPaused);
    if (told.requested().isPresent()) {
      runManually(told, told.requested().get(), record.first(schedule));
    } else if (wasPaused || due.isEmpty()) {
      await(record);
    } else if (record.starts() >= MAX_STARTS) {
      skip(record, due.get());
    } else {
      runScheduled(record, due.get());
    }
  }

  /**
   * Drops the runs that were due while an operator had paused the job. The pause normally ends at
   * {@code resumed}, which comes from the operator's clock. This leader uses its own time {@code
   * now} instead in two cases: if the job was still paused when this leader last checked, or if
   * {@code resumed} lies in the future.
   */
  private void dropPausedTimes(ScheduleRecord record, Instant resumed, Instant now) {
    Instant end = wasPaused || resumed.isAfter(now) ? now : resumed;
    if (progress.write(record.since(end))) {
      commands.write(commands.known().withoutResumption());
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

  private void runScheduled(ScheduleRecord record, Instant due) {
    ScheduleRecord started = record.started(due);
    if (!progress.write(started)) {
      return;
    }
    List<Instant> missed = record.missedBefore(due, schedule);
    if (!missed.isEmpty()) {
      context.events.emit(new CoordinationEvent.RunsMissed(name, missed, due));
    }
    String problem = "run of '" + name + "'";
    int interruptions = known.orElseThrow().interruptions(due);
    if (interruptions > 0) {
      var event = new CoordinationEvent.RunInterrupted(name, due, interruptions);
      context.problems.report(problem, EventLog.sentence(event));
      context.events.emit(event);
    }
    JobRun run = attempt(due, started.starts(), false);
    context.problems.clear(problem);
    boolean succeeded = run.outcome() == JobRun.Outcome.SUCCEEDED;
    Runnable recordEnd =
        () -> {
          if (succeeded) {
            progress.write(started.finished(due));
          } else if (run.outcome() == JobRun.Outcome.INTERRUPTED) {
            progress.write(started.handedOver());
            changes.write(known.orElseThrow().interrupted(due));
          }
        };
    end(run, recordEnd, succeeded ? started.finished(due).first(schedule) : due);
  }

  private void runManually(JobCommands told, Instant due, Instant nextDue) {
    int starts = told.starts();
    if (starts >= MAX_STARTS) {
      if (commands.write(told.finish(due, JobRun.Outcome.GIVEN_UP))) {
        context.events.emit(new CoordinationEvent.RunSkipped(name, due, starts));
        journal.gaveUp(due, starts, true, nextDue);
      }
    } else if (commands.write(told.withStarts(starts + 1))) {
      JobRun run = attempt(due, starts + 1, true);
      Runnable recordEnd =
          () -> {
            if (run.outcome() == JobRun.Outcome.SUCCEEDED) {
              commands.update(present -> present.finish(due, JobRun.Outcome.SUCCEEDED));
            } else if (run.outcome() == JobRun.Outcome.INTERRUPTED) {
              commands.update(
                  present -> present.requested().isEmpty() ? present : present.withStarts(starts));
            }
          };
      end(run, recordEnd, nextDue);
    }
  }

  /**
   * Records the end of an attempt, and pauses if it failed. The attempt is reported even if the
   * lease is lost before its end can be recorded.
   */
  private void end(JobRun run, Runnable recordEnd, Instant nextDue) {
    try {
      recordEnd.run();
    } finally {
      journal.ended(run, nextDue);
    }
    // Pause after a failed attempt before the job continues. Do not pause after the last attempt of
    // a manual run, because an operator is waiting for the outcome, which is recorded next.
    if (run.outcome() == JobRun.Outcome.FAILED && !(run.manual() && run.attempt() >= MAX_STARTS)) {
      Instant now = clock.instant();
      long nextNanos = nanosUntil(ScheduleRecord.next(schedule, now), now);
      term.pause(Math.min(nextNanos / 4, MAX_PAUSE_NANOS), woken);
    }
  }

  private JobRun attempt(Instant due, int number, boolean manual) {
    Instant started = clock.instant();
    long startedNanos = context.ticker.read();
    JobRun.Outcome outcome = JobRun.Outcome.INTERRUPTED;
    Optional<String> error = Optional.empty();
    running = true;
    try {
      // Check for a shutdown only after the flag "running" was set. A graceful shutdown that began
      // before this check prevents the run. A shutdown that begins later sees the flag, and gives
      // the run time to finish instead of interrupting it at once.
      if (term.isActive()) {
        term.runBegins();
        work.run(term.lease, due);
        term.runSucceeded();
        outcome = JobRun.Outcome.SUCCEEDED;
      }
    } catch (Throwable e) {
      // An Error is caught like an exception, as it is for tasks without a schedule, because the
      // next attempt may succeed.
      error = Optional.of(e.getClass().getName());
      if (term.isActive()) {
        outcome = JobRun.Outcome.FAILED;
        term.report(e);
      } else {
        term.logLateFailure("the run for " + due, e);
      }
    } finally {
      running = false;
    }
    Duration took = Duration.ofNanos(context.ticker.read() - startedNanos);
    return new JobRun(
        due, started, took, context.config.candidate(), number, manual, outcome, error);
  }

  private void skip(ScheduleRecord record, Instant due) {
    if (progress.write(record.finished(due))) {
      context.events.emit(new CoordinationEvent.RunSkipped(name, due, record.starts()));
      journal.gaveUp(due, record.starts(), false, record.finished(due).first(schedule));
    }
  }

  /**
   * Waits until a run is due, an operator has a command, or the term ends. The wait sends no
   * requests to the store.
   */
  private void await(ScheduleRecord record) {
    Instant due = wasPaused ? Instant.MAX : record.first(schedule);
    Instant now = clock.instant();
    while (now.isBefore(due)
        && !woken.isDone()
        && !record.isAheadOf(now, schedule)
        && term.pause(Math.min(nanosUntil(due, now), CLOCK_CHECK_NANOS), woken)) {
      now = clock.instant();
    }
  }

  private static long nanosUntil(Instant later, Instant now) {
    return Durations.nanos(Duration.between(now, later));
  }

  /**
   * Reports that the job's stored progress lies in the future according to this host's clock. The
   * caller then ends the job's work, which makes this replica resign, so that a replica with a
   * different clock can lead.
   */
  private void reportClockBehindRecord(ScheduleRecord record, Instant now) {
    String sentence =
        ("the schedule of '%s' has run up to %s, but this host's clock is at %s, so one of the"
                + " clocks is wrong; if it was that of an earlier leader, run 'tenure job reset',"
                + " or delete the cell '%s'")
            .formatted(name, record.latest(), now, ScheduleCell.RECORD + name);
    context.problems.report("election '" + name + "'", sentence);
    context.events.emit(
        new CoordinationEvent.TaskFailed(
            name, term.lease.token(), new IllegalStateException(sentence)));
  }
}
