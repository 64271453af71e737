package io.tenure.internal.recipe;

import io.tenure.CoordinationEvent;
import io.tenure.JobRun;
import io.tenure.Schedule;
import io.tenure.SingletonTask;
import io.tenure.Versioned;
import io.tenure.internal.execution.Durations;
import io.tenure.internal.execution.EventLog;
import io.tenure.internal.queue.QueueContext;
import io.tenure.spi.ClientLog;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs a job's work once for each due time and each manual request, while one term lasts. The start
 * of a run is recorded in the store before the work is called, and its end after the work has
 * returned. Everything runs in the term's thread, except {@link #wake} and {@link #isRunning}.
 */
final class JobTerm {
  private static final ClientLog log = ClientLog.of("io.tenure.ScheduledWork");

  private static final int MAX_STARTS = 3;

  /** The wall clock may be changed while the work waits for the next due time. */
  private static final long CLOCK_CHECK_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Between two starts of one run; less if the next run is due soon. */
  private static final long LONGEST_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);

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

  /** Completes when the commands may have changed since they were read. */
  private volatile CompletableFuture<Boolean> woken = CompletableFuture.completedFuture(true);

  /** The content of {@link #changes}; empty until this term has recorded its schedule. */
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

  /** Whether the user's work is running. */
  boolean isRunning() {
    return running;
  }

  void run() {
    try {
      while (term.isOn()) {
        Optional<ScheduleRecord> stored = progress.read().map(ScheduleRecord::decode);
        Instant now = clock.instant();
        if (stored.isEmpty()) {
          progress.write(ScheduleRecord.begun(now));
        } else if (stored.get().isAheadOf(now, schedule)) {
          refuseClock(stored.get(), now);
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
   * Records that this schedule leads. If it differs from the previous schedule, nothing was due
   * until now. If a cell was changed in the meantime, the term has not begun yet.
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
      // This also drops a run that did not finish.
      follows = ScheduleRecord.begun(record.since(now).done());
    } else if (before.map(next::isChangeOf).orElseGet(() -> !record.isOf(schedule))) {
      follows = record.since(now);
    } else if (planned.isPresent() && before.map(it -> it.latest().equals(id)).orElse(true)) {
      follows = planned.get().restrict(record, schedule, now);
    }
    if (!follows.equals(record)) {
      log.info("'{}' has another schedule, or was switched on: nothing was due until now", name);
    }
    if ((follows.equals(record) || progress.write(follows))
        && (before.equals(Optional.of(next)) || changes.write(next))) {
      known = Optional.of(next);
    }
  }

  /** Does the next thing: obeys a command, makes one attempt, or waits. */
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

  /** A leader that has seen the pause trusts its own clock more than the operator's clock. */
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

  /** The attempt is reported even if the lease is lost before its end can be recorded. */
  private void end(JobRun run, Runnable recordEnd, Instant nextDue) {
    try {
      recordEnd.run();
    } finally {
      journal.ended(run, nextDue);
    }
    // A scheduled run also rests after its last attempt, but an operator waits for a manual run.
    if (run.outcome() == JobRun.Outcome.FAILED && !(run.manual() && run.attempt() >= MAX_STARTS)) {
      Instant now = clock.instant();
      long nextNanos = nanosUntil(ScheduleRecord.next(schedule, now), now);
      term.pause(Math.min(nextNanos / 4, LONGEST_PAUSE_NANOS), woken);
    }
  }

  /** Calls the work. */
  private JobRun attempt(Instant due, int number, boolean manual) {
    Instant started = clock.instant();
    long startedNanos = context.ticker.read();
    JobRun.Outcome outcome = JobRun.Outcome.INTERRUPTED;
    Optional<String> error = Optional.empty();
    running = true;
    try {
      // Read after the write: an orderly end either prevents this run, or lets it finish.
      if (term.isOn()) {
        term.runBegins();
        work.run(term.lease, due);
        term.runSucceeded();
        outcome = JobRun.Outcome.SUCCEEDED;
      }
    } catch (Throwable e) {
      // Also errors, as in every task, since the next start may succeed.
      error = Optional.of(e.getClass().getName());
      if (term.isOn()) {
        outcome = JobRun.Outcome.FAILED;
        term.report(e);
      } else {
        term.endedBy("the run for " + due, e);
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

  /** Waits without a request until a run is due, an operator has a command, or the term ends. */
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

  /** Returning makes the latch resign, so that a replica with another clock can lead. */
  private void refuseClock(ScheduleRecord record, Instant now) {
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
