package io.tenure.cli;

import io.tenure.ClientBuilder;
import io.tenure.CoordinationClient;
import io.tenure.DistributedLock;
import io.tenure.Lease;
import io.tenure.spi.Printable;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Implements {@code tenure exec}, which runs a program while holding a lock.
 *
 * <p>Renewals extend the lease while the program runs. If they fail, the program gets SIGTERM when
 * a third of the lease is left, and SIGKILL when a sixth is left. The last sixth is a reserve, so
 * that the program is dead before the lease ends.
 */
final class Execution {
  private static final int PARTS = 6;
  private static final long POLL_MILLIS = 100;

  private final Arguments arguments;
  private final List<byte[]> program;
  private final PrintStream err;
  private final CoordinationClient client;
  private final CountDownLatch finished = new CountDownLatch(1);
  private Optional<ProcessGroup> running = Optional.empty();
  private boolean stopping;

  private Execution(
      Arguments arguments, List<byte[]> program, PrintStream err, CoordinationClient client) {
    this.arguments = arguments;
    this.program = program;
    this.err = err;
    this.client = client;
  }

  /**
   * Waits for the lock and runs the program.
   *
   * @param program the program and its arguments, as they were typed
   * @return the program's exit code, or {@link TenureCommand#NOT_DONE} if the lock was lost and the
   *     program still exited with 0
   * @throws IllegalStateException if the lock was not free in time
   */
  static int run(Arguments arguments, List<byte[]> program, PrintStream err)
      throws InterruptedException {
    ClientBuilder builder =
        CoordinationClient.builder(arguments.backend()).namespace(arguments.namespace());
    arguments.ttl().ifPresent(builder::leaseTtl);
    try (CoordinationClient client = builder.build()) {
      Execution execution = new Execution(arguments, program, err, client);
      Runtime.getRuntime().addShutdownHook(new Thread(execution::shutDown, "tenure-exec-shutdown"));
      return execution.run();
    }
  }

  private int run() throws InterruptedException {
    DistributedLock lock = client.lock(arguments.lock());
    Optional<Lease> acquired =
        arguments.waitTimeout().isPresent()
            ? lock.tryAcquire(arguments.waitTimeout().get())
            : Optional.of(lock.acquire());
    if (acquired.isEmpty()) {
      throw new IllegalStateException(arguments.name() + " was not free in time");
    }
    try (Lease lease = acquired.get()) {
      return run(lease);
    } finally {
      finished.countDown();
    }
  }

  private int run(Lease lease) throws InterruptedException {
    Duration part = lease.remaining().dividedBy(PARTS);
    Duration reserve = part.multipliedBy(2);
    ProcessGroup group = start(lease);
    boolean kept = awaitEnd(group.leader(), lease, reserve);
    if (kept && isStopping()) {
      kept = awaitEnd(group, lease, reserve);
    }
    // Stop the process group even if the program ended by itself, because the program may have left
    // background processes. They get a sixth of the lease's duration between SIGTERM and SIGKILL.
    // If the lease is already lost, they get only a twelfth: after a revocation, the next holder
    // waits only for the safety margin, and a twelfth is shorter than that margin.
    group.stop(lease.isHeld() ? part : part.dividedBy(2));
    int code = group.leader().waitFor();
    if (!kept) {
      err.println(
          Printable.line("tenure: stopped the program, since " + arguments.name() + " was lost"));
    }
    return kept || code != 0 ? code : TenureCommand.NOT_DONE;
  }

  private synchronized ProcessGroup start(Lease lease) throws InterruptedException {
    if (stopping) {
      throw new IllegalStateException("stopped before the program was started");
    }
    ProcessGroup group = ProcessGroup.start(program, arguments.lock(), lease.token().toString());
    running = Optional.of(group);
    return group;
  }

  private synchronized boolean isStopping() {
    return stopping;
  }

  private synchronized Optional<ProcessGroup> askToStop() {
    stopping = true;
    return running;
  }

  /**
   * Runs as a shutdown hook, and ends the program before the lock is released. The lease is still
   * renewed during the shutdown, so the program may take as long as it needs, unless {@code
   * --kill-after} sets a limit.
   */
  private void shutDown() {
    try {
      Optional<ProcessGroup> group = askToStop();
      if (group.isPresent() && finished.getCount() > 0) {
        group.get().terminate();
        if (arguments.killAfter().isPresent()
            && !finished.await(arguments.killAfter().get().toMillis(), TimeUnit.MILLISECONDS)) {
          group.get().stop(Duration.ZERO);
        }
        finished.await();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    client.close();
  }

  /**
   * Waits for the program to exit, and returns true if it has exited. Returns false if the program
   * is still running when the lease ends, or when the lease's remaining time drops to {@code
   * reserve}.
   */
  private static boolean awaitEnd(Process program, Lease lease, Duration reserve)
      throws InterruptedException {
    CompletableFuture<?> event =
        CompletableFuture.anyOf(program.onExit(), lease.lost().toCompletableFuture());
    while (true) {
      long leftNanos = lease.remaining().minus(reserve).toNanos();
      if (event.isDone() || leftNanos <= 0) {
        return !program.isAlive();
      }
      try {
        event.get(leftNanos, TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        // Check the lease again, because renewals have probably extended it in the meantime.
      } catch (ExecutionException e) {
        throw new IllegalStateException(
            "waiting for the program or the lease failed unexpectedly", e);
      }
    }
  }

  /**
   * Waits for the program's child processes to exit, because they may still be saving their work.
   * Returns false if the lease's remaining time drops to {@code reserve} first.
   */
  private static boolean awaitEnd(ProcessGroup group, Lease lease, Duration reserve)
      throws InterruptedException {
    while (group.isRunning()) {
      if (lease.remaining().compareTo(reserve) <= 0) {
        return false;
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    return true;
  }
}
