package io.tenure.internal.recipe.job;

import io.tenure.JobDetails;
import io.tenure.JobRun;
import io.tenure.JobStatus;
import io.tenure.Versioned;
import io.tenure.internal.execution.Identity;
import io.tenure.internal.execution.Names;
import io.tenure.internal.queue.QueueObserver.QueueReader;
import io.tenure.spi.Detail;
import io.tenure.spi.Entry;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Everything that the store has under a job's name. */
record StoredJob(
    String name,
    List<Entry> queue,
    Optional<Versioned> progress,
    RunRecord runs,
    JobCommands commands,
    boolean isOff) {
  /** The lowest value of {@link Identity#COMMANDS}. */
  static final int OBEYS_COMMANDS = 1;

  /**
   * Returns whether an election's name can be the name of a job. A job's data is stored under keys
   * that add a prefix to its name, so the longest valid election names are too long for a job.
   */
  static boolean isPossibleName(Names names, String name) {
    try {
      names.cell(JobCell.PROGRESS + name);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /**
   * Reads a job's election queue and its progress record. The job's run history and commands are
   * read only if {@code isKnown} is true, or if the first reads show that the name belongs to a
   * job.
   */
  static CompletionStage<StoredJob> read(OperatorCells cells, String name, boolean isKnown) {
    return cells
        .store()
        .connection()
        .read(cells.names().election(name), Detail.PAYLOADS)
        .thenCombine(
            cells.getAsync(JobCell.PROGRESS + name),
            (view, progress) ->
                new StoredJob(
                    name, view.entries(), progress, RunRecord.NONE, JobCommands.NONE, false))
        .thenCompose(
            job ->
                isKnown || job.exists()
                    ? job.complete(cells)
                    : CompletableFuture.completedFuture(job));
  }

  private CompletionStage<StoredJob> complete(OperatorCells cells) {
    CompletionStage<Optional<Versioned>> changes =
        queue.isEmpty()
            ? cells.getAsync(JobCell.PLANNED + name)
            : CompletableFuture.completedFuture(Optional.empty());
    return cells
        .getAsync(JobCell.RUNS + name)
        .thenCombine(
            cells.getAsync(JobCell.COMMANDS + name),
            (runCell, commandCell) ->
                new StoredJob(
                    name,
                    queue,
                    progress,
                    RunRecord.of(runCell).orElse(RunRecord.NONE),
                    JobCommands.in(commandCell),
                    false))
        .thenCombine(
            changes,
            (job, cell) -> cell.filter(PlannedSchedules::isOff).isPresent() ? job.off() : job);
  }

  private StoredJob off() {
    return new StoredJob(name, queue, progress, runs, commands, true);
  }

  boolean exists() {
    return record().isPresent()
        || !runs.equals(RunRecord.NONE)
        || queue.stream().anyMatch(candidate -> level(candidate) >= OBEYS_COMMANDS);
  }

  private static long level(Entry candidate) {
    return candidate
        .payload()
        .flatMap(payload -> Identity.number(payload, Identity.COMMANDS))
        .orElse(0L);
  }

  private Optional<JobProgress> record() {
    try {
      return progress.map(JobProgress::decode);
    } catch (IllegalStateException e) {
      // Treat an invalid record as missing, so that an operator can still reset the job. The
      // invalid record is reported elsewhere, by the job's leader.
      return Optional.empty();
    }
  }

  /** Returns the open runs. The manual run comes first, as it does for the leader. */
  List<OpenRun> openRuns() {
    return Stream.concat(
            commands.manualRun().stream(), record().flatMap(JobProgress::openRun).stream())
        .toList();
  }

  /** Returns the open run that the leader has last started. */
  private Optional<OpenRun> started() {
    return openRuns().stream().filter(run -> !queue.isEmpty() && run.starts() > 0).findFirst();
  }

  /** Returns the run with an attempt in progress. */
  Optional<OpenRun> running() {
    return started().filter(run -> runs.runningSince(run).isPresent());
  }

  /** Returns the run that has had an attempt, and that no pause holds back. */
  private Optional<OpenRun> retrying() {
    return started().filter(run -> run.manual() || commands.paused().isEmpty());
  }

  /** Returns the ids of the candidates whose {@link Identity#COMMANDS} is below a level. */
  List<String> replicasBelow(int level) {
    return queue.stream()
        .filter(candidate -> level(candidate) < level)
        .map(candidate -> Identity.decode(candidate.payload().orElse(new byte[0])).id())
        .toList();
  }

  private JobDetails.State state() {
    if (queue.isEmpty()) {
      return isOff ? JobDetails.State.DISABLED : JobDetails.State.NO_LEADER;
    }
    if (running().isPresent()) {
      return JobDetails.State.RUNNING;
    }
    if (retrying().isPresent()) {
      return JobDetails.State.RETRYING;
    }
    return commands.paused().isPresent() ? JobDetails.State.PAUSED : JobDetails.State.IDLE;
  }

  JobDetails details(int generation) {
    JobStatus status =
        new JobStatus(
            name,
            queue.stream().findFirst().map(leader -> QueueReader.candidate(leader, generation)),
            runs.lastRun(),
            runs.lastSuccess(),
            runs.nextDue(),
            running().or(this::retrying).map(OpenRun::due),
            commands.requested(),
            commands.paused(),
            replicasBelow(OBEYS_COMMANDS));
    return new Details(
        status,
        state(),
        running().flatMap(runs::runningSince),
        retrying().filter(run -> !commands.cancels(run)).flatMap(runs::nextAttempt),
        runs.lastFailure());
  }

  private record Details(
      JobStatus status,
      JobDetails.State state,
      Optional<Instant> runningSince,
      Optional<Instant> nextAttempt,
      Optional<JobRun> lastFailure)
      implements JobDetails {}
}
