package io.tenure.internal.recipe.job;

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

/** Everything that the store has under a job's name. */
record StoredJob(
    String name,
    List<Entry> queue,
    Optional<Versioned> progress,
    RunRecord runs,
    JobCommands commands) {
  /**
   * Returns whether an election's name can be the name of a job. A job's data is stored under keys
   * that add a prefix to its name, so the longest valid election names are too long for a job.
   */
  static boolean isPossibleName(Names names, String name) {
    try {
      names.cell(ScheduleCell.RECORD + name);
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
  static CompletionStage<StoredJob> read(JobCells cells, String name, boolean isKnown) {
    return cells
        .store()
        .connection()
        .read(cells.names().election(name), Detail.PAYLOADS)
        .thenCombine(
            cells.getAsync(ScheduleCell.RECORD + name),
            (view, progress) ->
                new StoredJob(name, view.entries(), progress, RunRecord.NONE, JobCommands.NONE))
        .thenCompose(
            job ->
                isKnown || job.exists()
                    ? job.complete(cells)
                    : CompletableFuture.completedFuture(job));
  }

  private CompletionStage<StoredJob> complete(JobCells cells) {
    return cells
        .getAsync(ScheduleCell.RUNS + name)
        .thenCombine(
            cells.getAsync(ScheduleCell.COMMANDS + name),
            (runCell, commandCell) ->
                new StoredJob(
                    name,
                    queue,
                    progress,
                    runCell.flatMap(RunRecord::decode).orElse(RunRecord.NONE),
                    commandCell.flatMap(JobCommands::decode).orElse(JobCommands.NONE)));
  }

  boolean exists() {
    return record().isPresent()
        || !runs.equals(RunRecord.NONE)
        || queue.stream().anyMatch(StoredJob::obeys);
  }

  private static boolean obeys(Entry candidate) {
    return candidate
        .payload()
        .flatMap(payload -> Identity.number(payload, Identity.COMMANDS))
        .isPresent();
  }

  private Optional<ScheduleRecord> record() {
    try {
      return progress.map(ScheduleRecord::decode);
    } catch (IllegalStateException e) {
      // Treat an invalid record as missing, so that an operator can still reset the job. The
      // invalid record is reported elsewhere, by the job's leader.
      return Optional.empty();
    }
  }

  /** Returns the due time of the run that a leader has started and not finished. */
  Optional<Instant> running() {
    Optional<Instant> manual = commands.requested().filter(any -> commands.starts() > 0);
    Optional<Instant> scheduled =
        record().filter(it -> it.starts() > 0).flatMap(ScheduleRecord::running);
    return queue.isEmpty() ? Optional.empty() : manual.or(() -> scheduled);
  }

  List<String> outdatedReplicas() {
    return queue.stream()
        .filter(candidate -> !obeys(candidate))
        .map(candidate -> Identity.decode(candidate.payload().orElse(new byte[0])).id())
        .toList();
  }

  JobStatus status(int generation) {
    return new JobStatus(
        name,
        queue.stream().findFirst().map(leader -> QueueReader.candidate(leader, generation)),
        runs.lastRun(),
        runs.lastSuccess(),
        runs.nextDue(),
        running(),
        commands.requested(),
        commands.paused(),
        outdatedReplicas());
  }
}
