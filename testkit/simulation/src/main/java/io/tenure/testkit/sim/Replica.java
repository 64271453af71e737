package io.tenure.testkit.sim;

import io.tenure.ClientBuilder;
import io.tenure.ClientClosedException;
import io.tenure.CoordinationClient;
import io.tenure.spi.QueueName;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One simulated process: its client, its clock, and the user's code in it.
 *
 * <p>Its code runs one step at a time. Later steps are scheduled by {@link #after}. Code that
 * blocks runs in {@link #start}, and waits with {@link #sleep} or the client's own blocking
 * methods, never with the JVM's. When the process crashes none of its code runs any more, and
 * another process replaces it with the same program.
 */
public final class Replica {
  private final World world;
  private final ReplicaSlot slot;
  private final int number;
  private final String name;
  private final SplittableRandom random;
  private final NetworkLink link;
  private final ProcessClock clock;
  private final ProcessScheduler scheduler;
  private final ReplicaClient client;
  private final ReplicaThreads threads;
  private final Set<QueueName> elections = new LinkedHashSet<>();
  private long pausedUntilNanos;
  private boolean clockTrusted = true;
  private boolean dead;
  private boolean ending;
  private int watches;

  Replica(World world, ReplicaSlot slot, int number, SplittableRandom random) {
    this.world = world;
    this.slot = slot;
    this.number = number;
    this.name = "r" + slot.index() + "." + number;
    this.random = random;
    this.link =
        new NetworkLink(
            this,
            world.eventLoop(),
            world.store(),
            world.setup().profile(),
            slot.activeFaults(),
            random.split());
    // Within what the margins allow for: the core takes 0.5 % off.
    long ppm = random.nextLong(8_000) - 4_000;
    this.clock = new ProcessClock(world.eventLoop(), random.nextLong(), ppm);
    this.scheduler = new ProcessScheduler(this, world.eventLoop(), random.split());
    this.client = new ReplicaClient(this, world, slot.activeFaults(), scheduler);
    this.threads = new ReplicaThreads(this, world);
  }

  /**
   * Returns the process's name, which is its client's candidate id.
   *
   * @return the numbers of the replica and of the process
   */
  public String name() {
    return name;
  }

  /**
   * Returns the process's client, which the first call creates. The simulation checks its leases.
   *
   * @return always the same
   */
  public CoordinationClient client() {
    return client(settings -> {});
  }

  /**
   * Returns the process's client, with its own settings if this is the first call.
   *
   * @param settings changes any setting except namespace, name, time, threads and events, which the
   *     simulation sets
   * @return always the same
   */
  public CoordinationClient client(Consumer<ClientBuilder> settings) {
    return client.get(settings);
  }

  /**
   * Returns the wall clock of the process's host, which is wrong by less than two seconds.
   *
   * @return a time in 2026
   */
  public Instant wallClock() {
    return world.wallClock(name.hashCode());
  }

  /**
   * Schedules a step of this process.
   *
   * @param delay in simulated time
   * @param work the step; an exception fails the simulation
   */
  public void after(Duration delay, Runnable work) {
    later(delay.toNanos(), work);
  }

  void later(long delayNanos, Runnable work) {
    world.eventLoop().after(delayNanos, this, () -> run("a callback", work));
  }

  void run(String what, Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | Error e) {
      failed(what + " of " + name(), e);
    }
  }

  void failed(String what, Throwable error) {
    world.threw(what, error);
  }

  /**
   * Runs code that may block, in a new thread of this process.
   *
   * @param work the code; an {@link InterruptedException} ends it normally, and so does a {@link
   *     ClientClosedException} once {@link #isEnding}; it has to end within a minute after that
   * @return the started thread
   */
  public Thread start(Callable<?> work) {
    return threads.start(work);
  }

  /**
   * Waits in a simulated thread.
   *
   * @param duration how long, in simulated time
   * @throws InterruptedException if the thread is interrupted
   */
  public void sleep(Duration duration) throws InterruptedException {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    world.eventLoop().after(duration.toNanos(), this, () -> over.complete(true));
    try {
      scheduler.await(over);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Waits in a simulated thread until a future is done, such as a {@link #call}.
   *
   * @param future the future
   * @param timeout in simulated time
   * @param <T> the type of its value
   * @return its value
   * @throws ExecutionException if it failed
   * @throws TimeoutException if it was not done in time; it may still complete later
   * @throws InterruptedException if the thread is interrupted
   */
  public <T> T await(CompletableFuture<T> future, Duration timeout)
      throws InterruptedException, ExecutionException, TimeoutException {
    CompletableFuture<?> over = new CompletableFuture<>();
    world.eventLoop().after(timeout.toNanos(), this, () -> over.complete(null));
    scheduler.await(CompletableFuture.anyOf(future, over).handle((value, error) -> true));
    if (!future.isDone()) {
      throw new TimeoutException("not done within " + timeout);
    }
    return future.get();
  }

  /**
   * Calls a remote service, such as the resource that the lock protects: over the same network as
   * the store, but never partitioned. The request may be lost, or arrive twice or half a minute
   * late, even after this process has crashed.
   *
   * @param service runs once for each arrival
   * @param <T> the type of its answer
   * @return the first answer that arrives, if any; fails with the service's exception
   */
  public <T> CompletableFuture<T> call(Supplier<T> service) {
    return new RemoteCall<>(this, world.eventLoop(), slot.activeFaults(), random, service).send();
  }

  /**
   * Returns the random numbers of this process.
   *
   * @return seeded
   */
  public SplittableRandom random() {
    return random;
  }

  /**
   * Returns the simulation that this process is part of.
   *
   * @return the simulation
   */
  public Simulation simulation() {
    return new Simulation(world);
  }

  /**
   * Tells whether this process is ending: its client is being closed, and its program must start
   * nothing new.
   *
   * @return true during an orderly stop, and for all processes in the last part of the schedule
   */
  public boolean isEnding() {
    return ending;
  }

  // ---- Used by the simulation

  int number() {
    return number;
  }

  NetworkLink link() {
    return link;
  }

  ProcessClock clock() {
    return clock;
  }

  ReplicaThreads threads() {
    return threads;
  }

  void addElection(QueueName election) {
    elections.add(election);
  }

  /** The entry of its current term; empty for a process with several elections. */
  Optional<EntryKey> term() {
    return elections.size() == 1
        ? world
            .store()
            .head(elections.iterator().next())
            .filter(entry -> entry.session().owner() == this)
            .map(entry -> new EntryKey(entry.queue(), entry.revision()))
        : Optional.empty();
  }

  /** The client's session, if it has one. */
  Optional<String> session() {
    return client.session();
  }

  boolean isDead() {
    return dead;
  }

  boolean isClosed() {
    return client.isClosed();
  }

  long slowUntilNanos() {
    return link.slowUntilNanos();
  }

  long pausedUntilNanos() {
    return pausedUntilNanos;
  }

  /** True if its clock has never deviated by more than the margins allow for. */
  boolean isClockTrusted() {
    return clockTrusted;
  }

  void distrustClock() {
    clockTrusted = false;
  }

  void pause(long nanos) {
    pauseUntil(world.eventLoop().nowNanos() + nanos);
    world.count("pauses");
  }

  void pauseUntil(long untilNanos) {
    pausedUntilNanos = Math.max(pausedUntilNanos, untilNanos);
  }

  void die() {
    dead = true;
    world.store().watches().removeIf(watch -> watch.owner() == this);
  }

  /**
   * Closes the client, in a step of its own.
   *
   * @param thread true to do it in a thread; without one, other steps run inside this one
   */
  void close(boolean thread) {
    ending = true;
    client.close(thread);
  }

  void threadFailed(Throwable error) {
    failed("a thread of " + name(), error);
  }

  void watchOpened() {
    watches++;
  }

  void watchClosed() {
    watches--;
  }

  void backendClosed() {
    if (!dead) {
      world.require(
          "no watch is left", watches == 0, watches + " watches of " + name() + " are open");
    }
  }
}
