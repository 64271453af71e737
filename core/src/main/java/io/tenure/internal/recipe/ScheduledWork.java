package io.tenure.internal.recipe;

import static java.util.Objects.requireNonNull;

import io.tenure.CoordinationEvent;
import io.tenure.LeaderLatch;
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
import java.util.concurrent.TimeUnit;

/**
 * Runs a user's work once for each due time, in the thread of a latch's task. The start of a run is
 * recorded in the store before the work is called, and its end after the work has returned.
 */
public final class ScheduledWork implements TaskTerm.Work {
  private static final ClientLog log = ClientLog.of("io.tenure.ScheduledWork");

  private static final int MAX_STARTS = 3;

  /** The wall clock may be changed while the work waits for the next due time. */
  private static final long CLOCK_CHECK_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Between two starts of one run; less if the next run is due soon. */
  private static final long LONGEST_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final QueueContext context;
  private final InstantSource clock;
  private final String name;
  private final Schedule schedule;
  private final SingletonTask.DueWork work;
  private final String problem;
  private volatile boolean running;

  /** The cells of a term, and what the second one holds. */
  private record Stored(ScheduleCell progress, ScheduleCell changes, ScheduleChanges known) {}

  private ScheduledWork(QueuedLatch latch, Schedule schedule, SingletonTask.DueWork work) {
    this.context = latch.context();
    this.clock = context.config.clock();
    this.name = latch.name();
    this.schedule = requireNonNull(schedule, "schedule");
    this.work = requireNonNull(work, "work");
    this.problem = "run of '" + name + "'";
  }

  public static SingletonTask start(
      LeaderLatch latch, Schedule schedule, SingletonTask.DueWork work) {
    QueuedLatch own = LatchTask.own(latch);
    ScheduledWork scheduled = new ScheduledWork(own, schedule, work);
    if (own.isStarted()) {
      throw new IllegalStateException(
          "SingletonTask.schedule needs an unstarted latch, but that of '"
              + own.name()
              + "' was started already");
    }
    // Reject an invalid schedule here, and not in every term.
    scheduled.context.names.cell(ScheduleCell.RECORD + own.name());
    ScheduleRecord.next(schedule, scheduled.clock.instant());
    if (schedule == Schedule.never()) {
      return SwitchedOffTask.start(own);
    }
    return LatchTask.run(own, SingletonTask.OnFailure.RETRY, scheduled);
  }

  @Override
  public void run(TaskTerm term) {
    ScheduleCell cell = new ScheduleCell(context, term, ScheduleCell.RECORD);
    ScheduleCell changes = new ScheduleCell(context, term, ScheduleCell.CHANGES);
    UpcomingCell upcoming =
        new UpcomingCell(new ScheduleCell(context, term, ScheduleCell.UPCOMING), schedule);
    Optional<Stored> begun = Optional.empty();
    while (term.isOn()) {
      Optional<ScheduleRecord> stored = cell.read().map(ScheduleRecord::decode);
      Instant now = clock.instant();
      if (stored.isEmpty()) {
        cell.write(ScheduleRecord.begun(now));
        continue;
      }
      ScheduleRecord record = stored.get();
      if (record.isAheadOf(now, schedule)) {
        refuseClock(term, record, now);
        return;
      }
      if (begun.isEmpty()) {
        begun = begin(cell, changes, upcoming.read(), record, now);
        continue;
      }
      upcoming.refresh(record.done());
      Optional<Instant> due = record.due(schedule, now);
      if (due.isEmpty()) {
        awaitDue(term, record);
      } else if (record.starts() >= MAX_STARTS) {
        skip(cell, record, due.get());
      } else {
        run(term, begun.get(), record, due.get());
      }
    }
  }

  /**
   * Records that this schedule leads. If it is another one than before, nothing was due until now.
   *
   * @return empty if a cell was changed meanwhile, and has to be read again
   */
  private Optional<Stored> begin(
      ScheduleCell cell,
      ScheduleCell changes,
      Optional<UpcomingTimes> planned,
      ScheduleRecord record,
      Instant now) {
    String id = ScheduleChanges.id(schedule);
    Optional<Versioned> stored = changes.read();
    Optional<ScheduleChanges> before = stored.flatMap(ScheduleChanges::decode);
    ScheduleChanges next =
        before.map(it -> it.ledBy(id, now)).orElseGet(() -> ScheduleChanges.first(id, now));
    ScheduleRecord follows = record;
    if (stored.filter(it -> ScheduleChanges.wasOff(it, now)).isPresent()) {
      // Also a run that did not finish before.
      follows = ScheduleRecord.begun(record.since(now).done());
    } else if (before.map(next::isChangeOf).orElseGet(() -> !record.isOf(schedule))) {
      follows = record.since(now);
    } else if (planned.isPresent() && before.map(it -> it.latest().equals(id)).orElse(true)) {
      follows = planned.get().restrict(record, schedule, now);
    }
    if (!follows.equals(record)) {
      log.info("'{}' has another schedule, or was switched on: nothing was due until now", name);
    }
    boolean isWritten =
        (follows.equals(record) || cell.write(follows))
            && (before.equals(Optional.of(next)) || changes.write(next));
    return isWritten ? Optional.of(new Stored(cell, changes, next)) : Optional.empty();
  }

  private void run(TaskTerm term, Stored stored, ScheduleRecord record, Instant due) {
    ScheduleCell cell = stored.progress();
    ScheduleRecord started = record.started(due);
    if (!cell.write(started)) {
      return;
    }
    List<Instant> missed = record.missedBefore(due, schedule);
    if (!missed.isEmpty()) {
      context.events.emit(new CoordinationEvent.RunsMissed(name, missed, due));
    }
    int interruptions = stored.known().interruptions(due);
    if (interruptions > 0) {
      var event = new CoordinationEvent.RunInterrupted(name, due, interruptions);
      context.problems.report(problem, EventLog.sentence(event));
      context.events.emit(event);
    }
    boolean isFinished = isFinished(term, due);
    context.problems.clear(problem);
    if (isFinished) {
      cell.write(started.finished(due));
    } else if (term.isOn()) {
      pauseAfterFailure(term);
    } else {
      cell.write(started.handedOver());
      stored.changes().write(stored.known().interrupted(due));
    }
  }

  /** Calls the work; false if it threw. */
  private boolean isFinished(TaskTerm term, Instant due) {
    running = true;
    try {
      // Read after the write: an orderly end either prevents this run, or lets it finish.
      if (!term.isOn()) {
        return false;
      }
      term.runBegins();
      work.run(term.lease, due);
      term.runSucceeded();
      return true;
    } catch (Throwable e) {
      // Also errors, as in every task, since the next start may succeed.
      if (term.isOn()) {
        term.report(e);
      } else {
        term.endedBy("the run for " + due, e);
      }
      return false;
    } finally {
      running = false;
    }
  }

  @Override
  public boolean isFinishing() {
    return running;
  }

  private void pauseAfterFailure(TaskTerm term) {
    Instant now = clock.instant();
    long nextNanos = nanosUntil(ScheduleRecord.next(schedule, now), now);
    term.pause(Math.min(nextNanos / 4, LONGEST_PAUSE_NANOS));
  }

  private void skip(ScheduleCell cell, ScheduleRecord record, Instant due) {
    if (cell.write(record.finished(due))) {
      context.events.emit(new CoordinationEvent.RunSkipped(name, due, record.starts()));
    }
  }

  private void awaitDue(TaskTerm term, ScheduleRecord record) {
    Instant due = record.first(schedule);
    Instant now = clock.instant();
    while (now.isBefore(due)
        && !record.isAheadOf(now, schedule)
        && term.pause(Math.min(nanosUntil(due, now), CLOCK_CHECK_NANOS))) {
      now = clock.instant();
    }
  }

  private static long nanosUntil(Instant later, Instant now) {
    return Durations.nanos(Duration.between(now, later));
  }

  /** Returning makes the latch resign, so that a replica with another clock can lead. */
  private void refuseClock(TaskTerm term, ScheduleRecord record, Instant now) {
    String sentence =
        "the schedule of '%s' has run up to %s, but this host's clock is at %s, so one of the clocks is wrong; if it was that of an earlier leader, delete the cell '%s'"
            .formatted(name, record.latest(), now, ScheduleCell.RECORD + name);
    context.problems.report("election '" + name + "'", sentence);
    context.events.emit(
        new CoordinationEvent.TaskFailed(
            name, term.lease.token(), new IllegalStateException(sentence)));
  }
}
