package io.tenure.defects;

import java.util.List;
import java.util.Set;

/// Defects in the public API: callbacks, latches, tasks, cells, guards.
final class RecipeDefects {
  static final List<CoreDefect> ALL =
      List.of(
          CoreDefect.of(
                  "CALLBACKS_OF_ONE_LISTENER_OVERLAP",
                  "internal/execution/Dispatcher.java",
                  "calls.add(call); if (running) { return; } running = true; }",
                  "} Dispatcher.this.execute(where, call); if (owner != null) { return; }")
              .inSchedules(
                  "LATCH",
                  "MEMORY",
                  Set.of("EXTERNAL_DELETION", "SESSION_KILLED", "PAUSE"),
                  "a listener is called in order")
              .inContract("Regressions.aSlowListenerIsNotifiedOfTheLossBeforeTheNextElection"),
          CoreDefect.of(
                  "USER_CODE_IN_THE_LANE",
                  "internal/execution/Dispatcher.java",
                  "userCode.execute(() -> submit(executor, where, call));",
                  "submit(executor, where, call);")
              .inSchedules(
                  "LOCK",
                  "MEMORY",
                  Set.of("USER_CODE_BLOCKS", "PARTITION"),
                  "a loss is reported before the session expires"),
          CoreDefect.of(
                  "CALLBACK_THAT_THROWS_IS_THE_LAST",
                  "internal/execution/Dispatcher.java",
                  "Dispatcher.this.call(where, call);",
                  "call.run();")
              .inContract("Observers.anObserverThatThrowsIsCalledAgain"),
          // client-go's ReleaseOnCancel: the lease is released while the work still runs.
          CoreDefect.of(
                  "RELEASED_WITHOUT_DRAIN",
                  "internal/recipe/election/QueuedLatch.java",
                  "new Drain(context, lease, listeners.present(), settings.drainNanos())",
                  "new Drain(context, lease, List.of(), settings.drainNanos())")
              .inSchedules("LATCH", "MEMORY", Set.of(), "a listener is called in order")
              .inContract(
                  "Latches.theEntryIsRemovedOnlyAfterEveryListenerHasReturnedFromResigning"),
          CoreDefect.of(
                  "RELEASED_WHILE_DRAINING",
                  "internal/recipe/election/TermListeners.java",
                  "drained.complete(null); })); }",
                  "drained.complete(null); })); drained.complete(null); }")
              .inSchedules("TASK", "MEMORY", Set.of(), "work stops before its lease is released")
              .inContract("Tasks.aTaskHasStoppedBeforeItsEntryIsRemovedAndTheNextCandidateLeads"),
          // Found in Tenure: closing the latch waited for the end of an earlier term.
          CoreDefect.of(
                  "RESIGNATION_OUTLIVES_A_LOSS",
                  "internal/recipe/election/QueuedLatch.java",
                  "resignation = null; departing = lease;",
                  "if (loss.isEmpty()) { resignation = null; } departing = lease;")
              .inSchedules(
                  "TASK",
                  "MEMORY",
                  Set.of("EXTERNAL_DELETION"),
                  "a closed latch does not lead",
                  "a leader works",
                  "no timer is left"),
          CoreDefect.of(
                  "RESIGNED_CANDIDATE_DOES_NOT_ENQUEUE_AGAIN",
                  "internal/recipe/election/Candidacy.java",
                  "pauseNanos = 0; } else { enter(); }",
                  "pauseNanos = 0; }")
              .inSchedules("LATCH", "MEMORY", Set.of(), "every candidate has an entry")
              .inContract("Latches.resigningHandsOverAndEnqueuesAgainAtTheEnd"),
          CoreDefect.of(
                  "LEADERSHIP_CHANGES_TOO_OFTEN",
                  "internal/recipe/election/Fitness.java",
                  "return TERM_TTLS * context.config.ttlNanos();",
                  "return context.config.ttlNanos();")
              .inSchedules(
                  "FITNESS", "MEMORY", Set.of(), "at most one voluntary change in three TTLs"),
          CoreDefect.of(
                  "LEADER_WITHOUT_A_FITNESS",
                  "internal/recipe/election/Fitness.java",
                  "overdue = context.after(ttlNanos, () -> unfit(late, Optional.empty()));",
                  "")
              .inSchedules("FITNESS", "MEMORY", Set.of(), "a leader knows its fitness")
              .inContract("FittestLeaders.aFunctionThatThrowsOrHangsGivesUpLeadership"),
          CoreDefect.of(
                  "TWO_RUNS_OF_A_TASK_OVERLAP",
                  "internal/recipe/task/LatchTask.java",
                  "if (running == null) { start(lease, context.backoff()); }",
                  "if (lease != null) { start(lease, context.backoff()); }")
              .inSchedules(
                  "TASK",
                  "MEMORY",
                  Set.of("SESSION_KILLED", "EXTERNAL_DELETION"),
                  "two runs of a task never overlap")
              .inContract("Tasks.twoRunsOfOneTaskNeverOverlap"),
          CoreDefect.of(
                  "TASK_IS_NOT_INTERRUPTED",
                  "internal/recipe/task/TaskTerm.java",
                  "startDrainTimer(); stopping = true; interrupt();",
                  "startDrainTimer(); stopping = true;")
              .inContract("Tasks.aTaskIsInterruptedWhenItsTermIsLostAndRunsAgainInTheNextTerm"),
          // A leader without a thread for its work, while it is reported healthy.
          CoreDefect.of(
                  "TASK_THAT_CANNOT_START_IS_FORGOTTEN",
                  "internal/recipe/task/LatchTask.java",
                  "context.lane.execute(() -> notStarted(term, backoff, e));",
                  "")
              .inSchedules("TASK", "MEMORY", Set.of("NO_THREADS"), "a leader works"),
          // A run that kills its process is then repeated forever.
          CoreDefect.of(
                  "START_OF_A_RUN_NOT_RECORDED",
                  "internal/recipe/job/run/ProgressWriter.java",
                  "if (!cells.progress().write(started)) { return false; }",
                  "")
              .inContract("ScheduledTasks.aRunThatThrowsIsStartedThreeTimesAndThenSkipped"),
          CoreDefect.of(
                  "REPEATED_RUN_BEFORE_ITS_TIME",
                  "internal/recipe/job/stored/JobProgress.java",
                  "Instant first = first(schedule); if (first.isAfter(now)) { return"
                      + " Optional.empty(); }",
                  "Instant first = first(schedule); if (running.isEmpty() && first.isAfter(now)) {"
                      + " return Optional.empty(); }")
              .inSchedules("SCHEDULE", "MEMORY", Set.of(), "no run begins before it is due"),
          CoreDefect.of(
                  "COMMAND_STARTS_A_RETRY",
                  "internal/recipe/job/run/Runner.java",
                  "open.flatMap(retries::pending)",
                  "open.flatMap(retries::pending).filter(retry -> !mayAttempt)")
              .inSchedules(
                  "JOB_INCIDENTS",
                  "MEMORY",
                  Set.of(),
                  "no command brings a retry forward",
                  "a paused job does not run",
                  "a cancelled run is not retried"),
          CoreDefect.of(
                  "SINGLE_ATTEMPT_IS_HANDED_OVER",
                  "internal/recipe/job/rules/Ending.java",
                  "attempts > 1 || !wasCalled",
                  "attempts > 0 || !wasCalled")
              .inSchedules(
                  "JOB_INCIDENTS",
                  "MEMORY",
                  Set.of("ORDERLY_STOP"),
                  "a single attempt is not repeated"),
          CoreDefect.of(
                  "TIME_LIMIT_IS_NOT_WATCHED",
                  "internal/recipe/job/run/Attempt.java",
                  "if (isWatched()) { watchLimit();",
                  "if (isWatched()) {")
              .inSchedules(
                  "JOB_INCIDENTS", "MEMORY", Set.of(), "a run is interrupted at its limit"),
          CoreDefect.of(
                  "FIXED_DELAY_COUNTS_FROM_THE_DUE_TIME",
                  "internal/recipe/job/stored/JobProgress.java",
                  "finished(schedule instanceof FixedDelay ? later(due, now) : due)",
                  "finished(due)")
              .inSchedules(
                  "JOB_INCIDENTS",
                  "MEMORY",
                  Set.of(),
                  "a fixed delay counts from the end of a run"),
          CoreDefect.of(
                  "CHANGE_DROPS_A_COMMON_TIME",
                  "internal/recipe/job/rules/ScheduleChange.java",
                  "owed.isPresent() ? new JobProgress(appeared, owed, 0) : progress.skippedUpTo(appeared);",
                  "progress.skippedUpTo(appeared);")
              .inSchedules("JOB_KEYS", "MEMORY", Set.of(), "no run of a key is lost"),
          CoreDefect.of(
                  "SHARDS_ARE_KEPT",
                  "internal/recipe/task/OwnShards.java",
                  ".filter(shard -> !mine.contains(shard)) .forEach(this::leaveInTurn);",
                  ".filter(shard -> mine.isEmpty()) .forEach(this::leaveInTurn);")
              .inSchedules("SHARDS", "MEMORY", Set.of(), "shards are balanced")
              .inContract("Shards.shardsMoveToAReplicaThatJoinsAndBackWhenItLeavesButNoOthersDo"),
          CoreDefect.of(
                  "DISRUPTED_OBSERVER_STOPS",
                  "internal/queue/QueueObserver.java",
                  "if (ended == epoch) { retried = true; watch(); }",
                  "")
              .inSchedules("LATCH", "ETCD", Set.of(), "an observer sees the last change")
              .inContract("Observers.anObservationRestartsAfterADisruption"),
          CoreDefect.of(
                  "UNKNOWN_WRITE_LOOKS_LIKE_NONE",
                  "internal/session/Failures.java",
                  "new OutcomeUnknownException(",
                  "new BackendUnavailableException(")
              .inSchedules("CELLS", "ETCD", Set.of(), "what was not applied is never seen")
              .inContract("Tokens.aGuardedWriteDuringAStoreRegressionIsUnknown"),
          CoreDefect.of(
                  "GUARDED_WRITE_WITHOUT_ITS_GUARD",
                  "internal/recipe/cell/StoreCells.java",
                  "write(Optional.of(entry.own()), mutations)",
                  "write(Optional.empty(), mutations)")
              .inContract(
                  "VersionedCells.aGuardedWriteIsRefusedByTheStoreWhenTheEntryIsGoneBeforeTheClientNotices"),
          CoreDefect.of(
                  "SEAL_RAISES_NO_MARK",
                  "fencing/InMemoryFencingGuard.java",
                  "public void seal(String resource, FencingToken token) { admit(resource, token);",
                  "public void seal(String resource, FencingToken token) {"
                      + " ResourceNames.check(resource);")
              .inSchedules("LOCK", "MEMORY", Set.of("SLOW", "PAUSE"), "no update is lost"),
          CoreDefect.of(
                  "MARK_IS_THE_LAST_TOKEN",
                  "fencing/HighWaterMark.java",
                  "if (presented.value() < mark) {",
                  "if (presented.generation() < FencingToken.of(Math.max(1, mark)).generation()) {")
              .inSchedules(
                  "LOCK", "MEMORY", Set.of(), "no stale write is admitted", "no update is lost"));

  private RecipeDefects() {}
}
