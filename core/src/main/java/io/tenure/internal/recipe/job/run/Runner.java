package io.tenure.internal.recipe.job.run;

import io.tenure.Schedule;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.recipe.job.rules.Pauses;
import io.tenure.internal.recipe.job.rules.Wait;
import io.tenure.internal.recipe.job.stored.CellKind;
import io.tenure.internal.recipe.job.stored.JobCommands;
import io.tenure.internal.recipe.job.stored.JobCommands.Pause;
import io.tenure.internal.recipe.job.stored.JobId;
import io.tenure.internal.recipe.job.stored.JobProgress;
import io.tenure.internal.recipe.job.stored.KeyPresence;
import io.tenure.internal.recipe.job.stored.OpenRun;
import io.tenure.internal.recipe.task.TaskTerm;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Decides what a job or one of its keys does next, during one term. {@link #step} implements the
 * table of states in the package's overview. It returns instead of waiting, so an idle key needs no
 * thread. One thread at a time, which is called the job's thread, uses this class.
 */
public final class Runner {

  private static final Wait NEVER = new Wait.Until(Instant.MAX);

  public final RunRecorder runs;

  private final JobScope scope;
  private final QueueContext context;
  private final TaskTerm term;
  private final JobScope.Host host;

  private Optional<JobProgress> known = Optional.empty();
  private boolean mayAttempt;
  private boolean wasPaused;
  private boolean idlesInPause;

  /** A time at which the job was certainly still paused, by this leader's clock. */
  private Instant stillPaused = Instant.MIN;

  public Runner(JobScope scope, ScheduleVersions versions) {
    this.scope = scope;
    this.context = scope.context();
    this.term = scope.term();
    this.host = scope.host();
    this.runs = new RunRecorder(scope, versions);
  }

  /**
   * Takes steps until the job has to wait, or the term ends.
   *
   * @param withAttempt whether one of the steps may be an attempt
   */
  public Wait advance(boolean withAttempt) {
    mayAttempt = withAttempt;
    stillPaused = idlesInPause ? stillPausedAt(context) : Instant.MIN;
    idlesInPause = false;
    Optional<Wait> wait = Optional.empty();
    while (wait.isEmpty() && term.isActive()) {
      known = runs.progress.read().map(JobProgress::decode);
      known.ifPresent(host::remember);
      wait = prepare(scope.now());
    }
    return wait.orElse(NEVER);
  }

  /** An idle leader learns of a command within a renewal interval, and so well within a TTL. */
  public static Instant stillPausedAt(QueueContext context) {
    return context.config.clock().instant().minusNanos(context.config.ttlNanos());
  }

  /** Corrects the operator's time of a resumption if the leader knows that it is wrong. */
  public static Instant endOfPause(Instant resumed, Instant stillPaused, Instant now) {
    return resumed.isAfter(now) ? now : JobProgress.later(resumed, stillPaused);
  }

  /** Returns whether the job was paused at its last step. */
  public boolean wasPaused() {
    return wasPaused;
  }

  /** Returns whether the progress that was last read lies too far in the future. */
  public boolean isAheadOf(Instant now) {
    return known.filter(record -> record.isAheadOf(now, runs.planned.schedule())).isPresent();
  }

  /** Brings the records into line with the schedule, or takes a {@link #step} if they are. */
  private Optional<Wait> prepare(Instant now) {
    Optional<KeyPresence> returned = host.presence().filter(KeyPresence::hasReturned);
    if (known.isEmpty() && host.expectsRecords()) {
      term.pause(context.config.renewEveryNanos(), new CompletableFuture<Void>());
    } else if (known.isEmpty()) {
      runs.progress.write(runs.planned.firstProgress(now));
    } else if (isAheadOf(now)) {
      return Optional.of(clockBehind(known.get(), now));
    } else if (returned
        .map(KeyPresence::since)
        .filter(known.get().latest()::isBefore)
        .isPresent()) {
      dropAbsence(known.get(), returned.get());
    } else if (!runs.planned.hasBegun()) {
      runs.planned.begin(runs.progress, known.get(), now, readPauses());
    } else {
      return step(known.get(), now);
    }
    return Optional.empty();
  }

  /** Drops the due times of a key's long absence, and a run that has been open since before. */
  private void dropAbsence(JobProgress record, KeyPresence returned) {
    Instant end = returned.disabled().orElse(returned.since());
    List<Instant> dropped = readPauses().timesOutside(runs.planned.readPlanned(), record, end);
    JobProgress next = record.skippedUpTo(returned.since());
    Optional<OpenRun> open = record.openRun();
    if (open.isPresent() ? runs.giveUp(next, open.get()) : runs.progress.write(next)) {
      String reason =
          returned.disabled().isPresent()
              ? RunLog.DISABLED
              : "the function did not return the key for more than ten minutes";
      host.log().dropped(scope.id(), dropped, reason);
    }
  }

  private Pauses readPauses() {
    if (runs.isWoken()) {
      runs.readCommands();
    }
    return Pauses.of(runs.commands.known(), host.sharedCommands());
  }

  /** Takes the next step, which is to give a run up, obey a command, or make an attempt. */
  private Optional<Wait> step(JobProgress record, Instant now) {
    runs.planned.refreshUpcoming(record);
    Optional<Instant> due = record.due(runs.planned.schedule(), now);
    boolean isWaiting = due.isPresent() || runs.commands.known().request().isPresent();
    if (runs.isWoken() || (isWaiting && mayAttempt)) {
      runs.readCommands();
    }
    JobCommands told = runs.commands.known();
    Optional<OpenRun> over =
        record.openRun().filter(runs::isOver).or(() -> told.manualRun().filter(runs::isOver));
    // The end of the whole job's pause stays stored, because each key comes to it in its own time.
    Optional<Instant> shared = skipsKeyUpTo(record, host.sharedCommands());
    if (over.isPresent()) {
      runs.giveUp(record, over.get());
    } else if (told.cancelled().isPresent()) {
      runs.commands.write(told.withoutCancel());
    } else if (told.lastPause().isPresent()) {
      Pause stored = told.lastPause().get();
      Pause pause = stored.until(endOfPause(stored.end(), stillPaused, now));
      JobCommands corrected = told.after(pause);
      Optional<Instant> end =
          scope.id().key().isPresent() ? skipsKeyUpTo(record, corrected) : corrected.resumed();
      if (end.isEmpty() || resume(record, end.get(), corrected)) {
        runs.commands.write(runs.commands.known().withoutResumption());
      }
    } else if (shared.isPresent()) {
      resume(record, shared.get(), told);
    } else {
      return attempt(record, due, now);
    }
    return Optional.empty();
  }

  private Optional<Wait> attempt(JobProgress record, Optional<Instant> due, Instant now) {
    showPause(runs.pausedSince());
    Optional<JobCommands.Request> request = runs.commands.known().request();
    Optional<OpenRun> manual = request.map(JobCommands.Request::run);
    Optional<OpenRun> open = manual.or(record::openRun);
    Instant first = record.first(runs.planned.schedule());
    runs.journal.plan(first, wasPaused, open, open.flatMap(runs::retryAt));
    long retryInNanos = open.map(runs::retryInNanos).orElse(0L);
    if (manual.isEmpty() && (wasPaused || due.isEmpty())) {
      idlesInPause = runs.commands.known().paused().isPresent();
      return Optional.of(wasPaused ? NEVER : new Wait.Until(first));
    } else if (retryInNanos > 0) {
      return Optional.of(new Wait.Retry(context.ticker.read() + retryInNanos));
    } else if (manual.isEmpty() && scope.policy().isLate(due.orElseThrow(), now)) {
      runs.giveUpLate(record, due.orElseThrow());
    } else if (!mayAttempt || !host.isWanted()) {
      // A request's time comes from the operator's clock, which must not delay the run.
      Instant since = request.map(it -> it.at().isAfter(now) ? now : it.at()).orElse(first);
      return Optional.of(new Wait.Until(since));
    } else {
      mayAttempt = false;
      manual.ifPresentOrElse(
          run -> runs.runManually(record, run), () -> runs.runScheduled(record, due.orElseThrow()));
    }
    return Optional.empty();
  }

  /** Returns the time up to which a key skips its due times, once it is resumed. */
  private Optional<Instant> skipsKeyUpTo(JobProgress record, JobCommands told) {
    return told.paused().isPresent()
        ? Optional.empty()
        : Pauses.of(told).endOfLatestWithDueTime(runs.planned.schedule(), record.latest());
  }

  /**
   * Drops the due times up to the end of a pause, and an open run that one of them has superseded.
   * Returns true once all of that is stored.
   */
  private boolean resume(JobProgress record, Instant end, JobCommands told) {
    Schedule schedule = runs.planned.schedule();
    List<Instant> dropped =
        Pauses.of(told, host.sharedCommands()).timesOutside(schedule, record, end);
    Optional<OpenRun> superseded =
        record.openRun().filter(run -> !JobProgress.next(schedule, run.due()).isAfter(end));
    boolean isStored =
        superseded.isPresent()
            ? runs.giveUp(record.skippedUpTo(end), superseded.get())
            : runs.progress.write(record.resumed(end, schedule));
    if (isStored) {
      host.log().dropped(scope.id(), dropped, "they were still waiting when a pause began");
    }
    return isStored && superseded.isEmpty();
  }

  private void showPause(Optional<Instant> since) {
    host.showPause(since);
    wasPaused = since.isPresent();
  }

  private Wait clockBehind(JobProgress record, Instant now) {
    JobId id = scope.id();
    return new Wait.ClockBehind(
        ("the schedule of %s has run up to %s, but this host's clock is at %s, so one of the"
                + " clocks is wrong; if it was that of an earlier leader, run 'tenure job reset',"
                + " or delete the cell '%s'")
            .formatted(
                id.key().isEmpty() ? "'" + id.name() + "'" : id,
                record.latest(),
                now,
                id.cell(CellKind.PROGRESS)));
  }
}
