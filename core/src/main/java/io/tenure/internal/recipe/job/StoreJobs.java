package io.tenure.internal.recipe.job;

import io.tenure.JobRun;
import io.tenure.JobStatus;
import io.tenure.Jobs;
import io.tenure.OutcomeUnknownException;
import io.tenure.internal.execution.Durations;
import io.tenure.internal.execution.Names;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.session.BlockingStore;
import io.tenure.internal.session.GenerationCell;
import io.tenure.spi.Detail;
import io.tenure.spi.Entry;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.StoreException;
import io.tenure.spi.Ticker;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Lets operators list and control scheduled jobs. */
public final class StoreJobs implements Jobs {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long MARKS = 1_000_000_000_000L;

  private final BlockingStore store;
  private final Names names;
  private final InstantSource clock;
  private final Ticker ticker;
  private final JobCells cells;

  public StoreJobs(BlockingStore store, Names names, InstantSource clock, Ticker ticker) {
    this.ticker = ticker;
    this.store = store;
    this.names = names;
    this.clock = clock;
    this.cells = new JobCells(store, names);
  }

  public static StoreJobs of(QueueContext context) {
    Duration timeout = Duration.ofNanos(context.config.requestTimeoutNanos());
    return new StoreJobs(
        new BlockingStore(context.store, context.scheduler, timeout),
        context.names,
        context.config.clock(),
        context.ticker);
  }

  @Override
  public List<JobStatus> list() throws InterruptedException {
    return BlockingStore.request(
        "listing the jobs",
        () -> {
          JobIndex index = cells.index();
          List<String> candidates =
              index.with(store.queues(names, Names.ELECTION)).names().stream()
                  .filter(name -> StoredJob.isPossibleName(names, name))
                  .toList();
          int generation = generation();
          return store
              .readAll(
                  candidates, name -> StoredJob.read(cells, name, index.names().contains(name)))
              .values()
              .stream()
              .filter(job -> job.exists() || index.names().contains(job.name()))
              .map(job -> job.status(generation))
              .toList();
        });
  }

  @Override
  public Optional<JobStatus> status(String name) throws InterruptedException {
    return BlockingStore.request(
        what("reading", name),
        () -> {
          StoredJob job = read(name);
          return job.exists() ? Optional.of(job.status(generation())) : Optional.empty();
        });
  }

  @Override
  public Instant runNow(String name) throws InterruptedException {
    return BlockingStore.request(
        what("starting", name),
        () -> {
          if (requireObeysCommands(name).queue().isEmpty()) {
            throw new IllegalStateException(
                "the job '" + name + "' has no leader that could run it");
          }
          Instant now = now();
          return command(name, commands -> commands.request(now)).requested().orElseThrow();
        });
  }

  @Override
  public Optional<JobRun.Outcome> awaitRun(String name, Instant due, Duration timeout)
      throws InterruptedException {
    long startNanos = ticker.read();
    while (true) {
      JobCommands commands =
          BlockingStore.request(
                  what("reading", name), () -> cells.get(ScheduleCell.COMMANDS + name))
              .flatMap(JobCommands::decode)
              .orElse(JobCommands.NONE);
      if (!commands.requested().equals(Optional.of(due))) {
        return Optional.of(
            commands
                .finished()
                .filter(run -> run.due().equals(due))
                .map(JobCommands.Finished::outcome)
                .orElseThrow(
                    () ->
                        new IllegalStateException(
                            "the job '"
                                + name
                                + "' no longer knows the outcome of the run for "
                                + due)));
      }
      long leftNanos = Durations.nanos(timeout) - (ticker.read() - startNanos);
      if (leftNanos <= 0) {
        return Optional.empty();
      }
      store.scheduler().await(new CompletableFuture<Void>(), Math.min(leftNanos, POLL_NANOS));
    }
  }

  @Override
  public void pause(String name) throws InterruptedException {
    BlockingStore.request(
        what("pausing", name),
        () -> {
          requireObeysCommands(name);
          return command(name, commands -> commands.pause(now()));
        });
  }

  /**
   * Resumes a job even if some replicas are too old to obey commands, because they ignore the pause
   * anyway.
   */
  @Override
  public void resume(String name) throws InterruptedException {
    BlockingStore.request(
        what("resuming", name),
        () -> {
          requireExisting(name);
          return command(name, commands -> commands.resume(now()));
        });
  }

  @Override
  public void reset(String name) throws InterruptedException {
    BlockingStore.request(
        what("resetting", name),
        () -> {
          StoredJob job = requireExisting(name);
          // Refuse the reset while a run is in progress, unless that run's due time is five minutes
          // or more in the future. Such a run is not really in progress, because no leader runs a
          // job whose stored progress lies in the future.
          Instant now = clock.instant();
          if (job.running()
              .filter(due -> due.isBefore(now.plus(Duration.ofMinutes(5))))
              .isPresent()) {
            throw new IllegalStateException(
                "the job '" + name + "' cannot be reset during its run for " + job.running().get());
          }
          if (job.progress().isPresent()
              && !cells.replace(ScheduleCell.RECORD + name, job.progress(), Optional.empty())) {
            throw JobCells.contended();
          }
          wakeLeader(name);
          return job;
        });
  }

  @Override
  public void remove(String name) throws InterruptedException {
    BlockingStore.request(
        what("removing", name),
        () -> {
          StoredJob job = cells.index().names().contains(name) ? read(name) : requireExisting(name);
          if (!job.queue().isEmpty()) {
            throw new IllegalStateException(
                "the job '" + name + "' cannot be removed while a replica schedules it");
          }
          cells.deleteOwn(
              ScheduleCell.COMMANDS + name, cell -> JobCommands.decode(cell).isPresent());
          cells.deleteOwn(
              ScheduleCell.UPCOMING + name, cell -> UpcomingTimes.decode(cell).isPresent());
          cells.deleteOwn(
              ScheduleCell.CHANGES + name,
              cell -> ScheduleChanges.isOff(cell) || ScheduleChanges.decode(cell).isPresent());
          cells.deleteOwn(ScheduleCell.RUNS + name, cell -> RunRecord.decode(cell).isPresent());
          cells.deleteOwn(ScheduleCell.RECORD + name, cell -> true);
          cells.removeFromIndex(name);
          return job;
        });
  }

  private JobCommands command(String name, UnaryOperator<JobCommands> change)
      throws InterruptedException {
    JobCommands commands = cells.command(name, change);
    wakeLeader(name);
    return commands;
  }

  /**
   * Makes the job's leader read its commands, by writing a random number into the payload of the
   * queue entry that the leader watches. A change of leader cannot lose the command: this method
   * looks up the leader after the command was written, and any later leader reads the commands when
   * it takes over.
   */
  private void wakeLeader(String name) throws InterruptedException {
    long mark = 1 + (long) (store.scheduler().random() * MARKS);
    try {
      List<Entry> queue =
          store
              .read(() -> store.connection().read(names.election(name), Detail.PAYLOADS))
              .entries();
      if (!queue.isEmpty()) {
        Entry leader = queue.get(0);
        byte[] payload = EntrySpec.wake(leader.payload().orElse(new byte[0]), mark);
        store.await(() -> store.connection().change(leader, Optional.of(payload)));
      }
    } catch (StoreException e) {
      throw new OutcomeUnknownException(
          "the command for the job '%s' is stored, but its leader may not know yet, so repeat the command: %s"
              .formatted(name, e.getMessage()),
          e);
    }
  }

  private StoredJob requireObeysCommands(String name) throws InterruptedException {
    StoredJob job = requireExisting(name);
    if (!job.outdatedReplicas().isEmpty()) {
      throw new IllegalStateException(
          "the job '%s' has candidates that are too old to obey commands: update Tenure in %s"
              .formatted(name, String.join(", ", job.outdatedReplicas())));
    }
    return job;
  }

  private StoredJob requireExisting(String name) throws InterruptedException {
    StoredJob job = read(name);
    if (!job.exists() && job.progress().isEmpty()) {
      throw new IllegalStateException("there is no job '" + name + "'");
    }
    return job;
  }

  private StoredJob read(String name) throws InterruptedException {
    // Validate the name first, so that a bad name is not reported as a failed request.
    names.election(name);
    names.cell(ScheduleCell.RECORD + name);
    return store.read(() -> StoredJob.read(cells, name, true));
  }

  private int generation() throws InterruptedException {
    return GenerationCell.of(store.read(() -> store.connection().get(names.generation())));
  }

  private Instant now() {
    return clock.instant().truncatedTo(ChronoUnit.MILLIS);
  }

  private static String what(String verb, String name) {
    return verb + " the job '" + name + "'";
  }
}
