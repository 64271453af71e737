package io.tenure.internal.recipe.job;

import static java.util.Objects.requireNonNull;

import io.tenure.JobBuilder;
import io.tenure.JobDetails;
import io.tenure.JobRun;
import io.tenure.JobStatus;
import io.tenure.Jobs;
import io.tenure.LeaderLatch;
import io.tenure.internal.execution.Durations;
import io.tenure.internal.execution.Identity;
import io.tenure.internal.execution.Names;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.session.BlockingStore;
import io.tenure.internal.session.GenerationCell;
import io.tenure.spi.Ticker;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Lets operators list and control scheduled jobs. */
public final class StoreJobs implements Jobs {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final BlockingStore store;
  private final Names names;
  private final InstantSource clock;
  private final Ticker ticker;
  private final OperatorCells cells;

  /** Creates the latches of new jobs. An operator has none. */
  private final Optional<Function<String, LeaderLatch>> latches;

  public StoreJobs(BlockingStore store, Names names, InstantSource clock, Ticker ticker) {
    this(store, names, clock, ticker, Optional.empty());
  }

  private StoreJobs(
      BlockingStore store,
      Names names,
      InstantSource clock,
      Ticker ticker,
      Optional<Function<String, LeaderLatch>> latches) {
    this.latches = latches;
    this.ticker = ticker;
    this.store = store;
    this.names = names;
    this.clock = clock;
    this.cells = new OperatorCells(store, names);
  }

  public static StoreJobs of(QueueContext context) {
    Duration timeout = Duration.ofNanos(context.config.requestTimeoutNanos());
    return new StoreJobs(
        new BlockingStore(context.store, context.scheduler, timeout),
        context.names,
        context.config.clock(),
        context.ticker);
  }

  /** Returns a view that can also schedule jobs, with latches from the given function. */
  public StoreJobs scheduling(Function<String, LeaderLatch> latchOf) {
    return new StoreJobs(store, names, clock, ticker, Optional.of(latchOf));
  }

  @Override
  public JobBuilder named(String name) {
    validate(name);
    return latches.isPresent()
        ? JobSettings.of(() -> latches.get().apply(name))
        : Jobs.super.named(name);
  }

  @Override
  public List<JobStatus> list() throws InterruptedException {
    return details().stream().map(JobDetails::status).toList();
  }

  @Override
  public Optional<JobStatus> status(String name) throws InterruptedException {
    return details(name).map(JobDetails::status);
  }

  @Override
  public List<JobDetails> details() throws InterruptedException {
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
              .map(job -> job.details(generation))
              .toList();
        });
  }

  @Override
  public Optional<JobDetails> details(String name) throws InterruptedException {
    return BlockingStore.request(
        what("reading", name),
        () -> {
          StoredJob job = read(name);
          return job.exists() ? Optional.of(job.details(generation())) : Optional.empty();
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
          JobCommands.in(
              BlockingStore.request(
                  what("reading", name), () -> cells.get(JobCell.COMMANDS + name)));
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
  public List<Instant> cancel(String name) throws InterruptedException {
    return cancelRuns(name, run -> true);
  }

  @Override
  public boolean cancel(String name, Instant due) throws InterruptedException {
    requireNonNull(due, "due");
    return !cancelRuns(name, run -> run.due().equals(due)).isEmpty();
  }

  private List<Instant> cancelRuns(String name, Predicate<OpenRun> which)
      throws InterruptedException {
    return BlockingStore.request(
        what("cancelling a run of", name),
        () -> {
          List<OpenRun> runs =
              requireLevel(name, Identity.OBEYS_CANCEL, "cancel a run").openRuns().stream()
                  .filter(which)
                  .toList();
          if (!runs.isEmpty()) {
            command(name, commands -> commands.cancel(runs));
          }
          return runs.stream().map(OpenRun::due).toList();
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
          Optional<Instant> running = job.running().map(OpenRun::due);
          if (running.filter(now.plus(Duration.ofMinutes(5))::isAfter).isPresent()) {
            throw new IllegalStateException(
                "the job '" + name + "' cannot be reset during its run for " + running.get());
          }
          if (job.progress().isPresent()
              && !cells.replace(JobCell.PROGRESS + name, job.progress(), Optional.empty())) {
            throw OperatorCells.contended();
          }
          cells.wakeLeader(name);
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
          cells.deleteAll(name);
          return job;
        });
  }

  private JobCommands command(String name, UnaryOperator<JobCommands> change)
      throws InterruptedException {
    JobCommands commands = cells.command(name, change);
    cells.wakeLeader(name);
    return commands;
  }

  private StoredJob requireObeysCommands(String name) throws InterruptedException {
    return requireLevel(name, StoredJob.OBEYS_COMMANDS, "obey commands");
  }

  private StoredJob requireLevel(String name, int level, String ability)
      throws InterruptedException {
    StoredJob job = requireExisting(name);
    List<String> outdated = job.replicasBelow(level);
    if (!outdated.isEmpty()) {
      throw new IllegalStateException(
          "the job '%s' has candidates that are too old to %s: update Tenure in %s"
              .formatted(name, ability, String.join(", ", outdated)));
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
    validate(name);
    return store.read(() -> StoredJob.read(cells, name, true));
  }

  private void validate(String name) {
    JobCell.checkName(requireNonNull(name, "a job's name"));
    names.election(name);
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
