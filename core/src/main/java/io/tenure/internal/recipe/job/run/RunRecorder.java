package io.tenure.internal.recipe.job.run;

import io.tenure.JobRun;
import io.tenure.internal.execution.Durations;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.recipe.job.rules.RunPolicy;
import io.tenure.internal.recipe.job.stored.CellKind;
import io.tenure.internal.recipe.job.stored.JobCommands;
import io.tenure.internal.recipe.job.stored.JobProgress;
import io.tenure.internal.recipe.job.stored.OpenRun;
import io.tenure.internal.recipe.task.TaskTerm;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Makes attempts at a job's runs during one term, and records their starts and ends. All methods
 * except {@link #isRunning}, {@link #wake}, {@link #abandon} and {@link #stopWatching} run in the
 * job's thread.
 */
public final class RunRecorder {
  /**
   * The maximum pause before a failed run is retried. The pause is shorter if the next run is due
   * soon.
   */
  private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);

  final JobCell progress;
  public final CommandCell commands;
  final ScheduleCells planned;
  public final RunJournal journal;

  private final JobScope scope;
  private final QueueContext context;
  private final TaskTerm term;
  private final RunPolicy policy;

  private volatile Optional<Attempt> running = Optional.empty();

  private volatile boolean isWoken = true;

  /** When the scheduled run may be retried. No command changes that time. */
  private Retry scheduledRetry;

  private Retry manualRetry;

  /** The time of a retry on the ticker, which decides, and on the wall clock for operators. */
  private record Retry(long atNanos, Optional<Instant> shown) {}

  RunRecorder(JobScope scope, ScheduleVersions versions) {
    this.scope = scope;
    this.context = scope.context();
    this.term = scope.term();
    this.policy = scope.policy();

    this.progress = scope.cell(CellKind.PROGRESS);
    this.commands = new CommandCell(scope.cell(CellKind.COMMANDS));
    this.planned = new ScheduleCells(scope, versions);
    this.journal = new RunJournal(context, term.lease, scope.id(), scope.host().log());
    this.scheduledRetry = new Retry(context.ticker.read(), Optional.empty());
    this.manualRetry = scheduledRetry;
  }

  /** Cancels the timers of the attempt in progress. The lane calls this after the term's end. */
  public void stopWatching() {
    running.ifPresent(Attempt::stopWatching);
  }

  /** Declares the attempt in progress stuck, on the lane. Returns false if there is none. */
  public boolean abandon() {
    return running.map(Attempt::abandon).orElse(false);
  }

  /** Records a stuck attempt in place of its thread. It was counted when it began. */
  public void recordStuck(JobRun stuck) {
    journal.ended(stuck, journal.record().nextDue().orElse(Instant.MAX));
    if (stuck.manual()) {
      manualRetry = nextRetry();
    } else {
      scheduledRetry = nextRetry();
    }
  }

  public boolean isRunning() {
    return running.isPresent();
  }

  /** Reports that an operator may have stored a command. Only the lane may call this method. */
  public void wake() {
    expectCommands();
    running.ifPresent(Attempt::readCommands);
  }

  /** Makes the next step read the commands. Any thread may call this method. */
  public void expectCommands() {
    isWoken = true;
  }

  /** Returns whether the commands may have changed since they were read. */
  boolean isWoken() {
    return isWoken;
  }

  void readCommands() {
    isWoken = false;
    commands.read();
    scope.host().remember(commands.known());
  }

  /** Returns since when the job or key is paused. A key is also paused while its job is. */
  public Optional<Instant> pausedSince() {
    return Stream.of(commands.known(), scope.host().sharedCommands())
        .flatMap(told -> told.paused().stream())
        .max(Instant::compareTo);
  }

  /** Returns whether a run gets no further attempt. */
  boolean isOver(OpenRun run) {
    JobCommands told = commands.known();
    boolean isRetryInPause =
        run.manual() && run.starts() > 0 && told.isRequestedBefore(pausedSince());
    return run.starts() >= policy.attempts() || told.cancels(run) || isRetryInPause;
  }

  /** Returns how long a run has to wait for its next attempt, which may be zero or less. */
  long retryInNanos(OpenRun run) {
    return run.starts() == 0 ? 0 : retryOf(run).atNanos() - context.ticker.read();
  }

  /** Returns when a run's next attempt is due, or empty if no attempt has failed in this term. */
  Optional<Instant> retryAt(OpenRun run) {
    return retryOf(run).shown();
  }

  private Retry retryOf(OpenRun run) {
    return run.manual() ? manualRetry : scheduledRetry;
  }

  void runScheduled(JobProgress record, Instant due) {
    List<Instant> missed = record.missedBefore(due, planned.schedule());
    JobProgress started = record.started(due);
    OpenRun run = started.openRun().orElseThrow();
    journal.begins(run, now());
    if (!progress.write(started)) {
      return;
    }
    scope.host().remember(started);
    if (policy.isLate(due, now())) {
      // The writes above can take until the store answers again.
      giveUpLate(record, due);
      return;
    }
    scope.host().log().missed(scope.id(), missed, due);
    String problem = "run of " + scope.id();
    int interruptions = planned.interruptions(due);
    if (interruptions > 0) {
      context.problems.report(
          problem, scope.host().log().interrupted(scope.id(), due, interruptions));
    }
    Attempt attempt = prepare(run);
    JobRun ended;
    try {
      ended = call(attempt);
    } finally {
      context.problems.clear(problem);
    }
    scheduledEnded(started, attempt, ended);
  }

  private void scheduledEnded(JobProgress started, Attempt attempt, JobRun ended) {
    Instant due = ended.due();
    boolean isHandedOver = isHandedOver(attempt, ended);
    JobProgress next =
        ended.outcome() == JobRun.Outcome.SUCCEEDED
            ? started.finished(due, planned.schedule(), now())
            : isHandedOver || isExcused(attempt) ? started.handedOver() : started;
    scope.host().remember(next);
    try {
      if (!next.equals(started)) {
        progress.write(next);
      }
      // The next leader warns about each interruption, but work that was never called had none.
      if (isHandedOver && attempt.wasCalled()) {
        planned.interrupted(due);
      }
    } finally {
      // The attempt is reported even if the lease is lost before its end can be recorded.
      journal.ended(ended, next.first(planned.schedule()));
      resignIfRefused(attempt);
    }
    if (ended.outcome() == JobRun.Outcome.FAILED) {
      scheduledRetry = nextRetry();
    }
    next.openRun().ifPresent(run -> giveUpIfLast(next, run));
  }

  void runManually(JobProgress record, OpenRun before) {
    OpenRun run = before.withStarts(before.starts() + 1);
    journal.begins(run, now());
    if (!commands.write(commands.known().count(run))) {
      return;
    }
    Attempt attempt = prepare(run);
    JobRun ended = call(attempt);
    try {
      if (ended.outcome() == JobRun.Outcome.SUCCEEDED) {
        commands.update(present -> present.finish(run.due(), JobRun.Outcome.SUCCEEDED));
      } else if (isHandedOver(attempt, ended) || isExcused(attempt)) {
        commands.update(present -> present.count(before));
      }
    } finally {
      journal.ended(ended, record.first(planned.schedule()));
      resignIfRefused(attempt);
    }
    if (ended.outcome() == JobRun.Outcome.FAILED) {
      manualRetry = nextRetry();
    }
    commands.known().manualRun().ifPresent(open -> giveUpIfLast(record, open));
  }

  /**
   * Gives a run up if its last attempt was also the last of this term. A successor with an earlier
   * version of Tenure would grant three attempts.
   */
  private void giveUpIfLast(JobProgress record, OpenRun run) {
    if (!term.isActive() && run.starts() >= policy.attempts()) {
      giveUp(record, run);
    }
  }

  /** Returns whether the end of the term has cut an attempt short, which then does not count. */
  private boolean isHandedOver(Attempt attempt, JobRun ended) {
    return ended.outcome() == JobRun.Outcome.INTERRUPTED
        && (policy.attempts() > 1 || !attempt.wasCalled());
  }

  /**
   * Returns whether a refused attempt does not count. The tokens of the standbys are too small as
   * well, so three replicas would otherwise use up a run's attempts before one has a new token.
   */
  private boolean isExcused(Attempt attempt) {
    return attempt.needsNewToken() && policy.attempts() > 1;
  }

  private void resignIfRefused(Attempt attempt) {
    if (attempt.needsNewToken()) {
      term.resign();
    }
  }

  private Attempt prepare(OpenRun run) {
    Duration expected =
        OverrunWatch.expected(planned.schedule(), run, now(), journal.longestSuccess());
    return new Attempt(scope, run, expected, scope.host()::remember);
  }

  private JobRun call(Attempt attempt) {
    running = Optional.of(attempt);
    try {
      if (isWoken) {
        context.lane.execute(attempt::readCommands);
      }
      return attempt.call();
    } finally {
      running = Optional.empty();
    }
  }

  private Retry nextRetry() {
    Instant now = now();
    Duration untilNext = Duration.between(now, JobProgress.next(planned.schedule(), now));
    long pauseNanos = Math.min(Durations.nanos(untilNext) / 4, MAX_PAUSE_NANOS);
    return new Retry(context.ticker.read() + pauseNanos, Optional.of(now.plusNanos(pauseNanos)));
  }

  /** Gives up a scheduled run whose deadline has passed, with the missed times before it. */
  void giveUpLate(JobProgress record, Instant due) {
    List<Instant> missed = record.missedBefore(due, planned.schedule());
    if (giveUp(record, new OpenRun(due, record.starts(), false))) {
      scope.host().log().late(scope.id(), due, policy.startWithin().orElseThrow());
      scope.host().log().dropped(scope.id(), missed, "they are later than startWithin allows");
    }
  }

  /** Returns false if an operator has changed the job in the meantime. */
  boolean giveUp(JobProgress record, OpenRun run) {
    boolean isCancelled = commands.known().cancels(run);
    JobProgress next =
        run.manual() ? record : record.finished(run.due(), planned.schedule(), now());
    boolean isRecorded =
        run.manual()
            ? commands.write(commands.known().finish(run.due(), JobRun.Outcome.GIVEN_UP))
            : progress.write(next);
    if (isRecorded) {
      scope.host().remember(next);
      if (!isCancelled) {
        scope.host().log().skipped(scope.id(), run);
      }
      journal.gaveUp(run, isCancelled, next.first(planned.schedule()));
    }
    return isRecorded;
  }

  private Instant now() {
    return context.config.clock().instant();
  }
}
