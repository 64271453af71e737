package io.tenure.testkit.sim;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * One schedule of a deterministic simulation, as a scenario sees it.
 *
 * <pre>{@code
 * Simulation.run(42, sim -> sim.replicas(3, replica ->
 *     replica.client().lock("accounts").acquireAsync().thenAccept(lease ->
 *         replica.after(Duration.ofSeconds(3), lease::releaseAsync))));
 * }</pre>
 *
 * <p>The seed determines the store, the settings, the delays, and the faults: partitions, losses,
 * pauses, crashes, wrong clocks. After each step the simulation checks that at most one lease of a
 * name is held if the assumptions hold, that tokens grow, that callers are served in the order of
 * their arrival, that ends are final and reported once, in order and in time, and that a task has
 * stopped before its lease is released; and at the end that every waiter was served once the faults
 * had ended, that closing returns, and that nothing is left in the store. The scenario checks the
 * user's own data, with {@link #require}.
 *
 * <p>Not thread-safe: one step runs at a time.
 */
public final class Simulation {
  private final World world;

  Simulation(World world) {
    this.world = world;
  }

  /**
   * Runs one schedule on the store that the seed selects.
   *
   * @param seed determines everything random
   * @param scenario places the replicas
   * @return the result
   * @throws SimulationFailure if a check failed, with a minimal set of faults
   */
  public static SimulationResult run(long seed, Consumer<Simulation> scenario) {
    StoreProfile[] all = StoreProfile.DEFAULTS.toArray(StoreProfile[]::new);
    return on(all[Math.floorMod(seed, all.length)]).run(seed, scenario);
  }

  /**
   * Creates the setup of a simulation on one store.
   *
   * @param profile the store
   * @return its setup
   */
  public static Setup on(StoreProfile profile) {
    return Setup.of(profile);
  }

  /**
   * Starts processes. One that crashes or stops is replaced by another one with the same program.
   *
   * @param count how many run at the same time
   * @param program starts the work of a process; must not block
   */
  public void replicas(int count, Consumer<Replica> program) {
    world.occupy(count, program);
  }

  /**
   * Fails the simulation unless a condition holds.
   *
   * @param check its name, the same in every schedule
   * @param holds the condition
   * @param message what was found instead
   */
  public void require(String check, boolean holds, String message) {
    world.require(check, holds, message);
  }

  /**
   * Counts something that should happen in some of the schedules, so that a test can check that it
   * did.
   *
   * @param what its name
   */
  public void sometimes(String what) {
    world.count(what);
  }

  /**
   * Adds a line to the trace that a failure shows.
   *
   * @param line what happened
   */
  public void note(String line) {
    world.note(line);
  }

  /**
   * Runs a check when all clients are closed.
   *
   * @param check calls {@link #require}
   */
  public void atEnd(Runnable check) {
    world.atEnd(check);
  }

  /**
   * Runs a check after the faults have ended, right before the clients are closed.
   *
   * @param check calls {@link #require}
   */
  public void whenCalm(Runnable check) {
    world.whenCalm(check);
  }

  /**
   * Sets within which time the work of a {@link io.tenure.SingletonTask} must return after its
   * interrupt, not counting pauses of its process: 20 s by default. The interrupt comes when the
   * lease is lost, or when a term starts to end in good order, so it should exceed the latch's
   * drain time.
   *
   * @param bound simulated time
   */
  public void workStopsWithin(Duration bound) {
    world.workStopsWithin(bound);
  }

  World world() {
    return world;
  }

  /**
   * Returns the time since the start of the schedule.
   *
   * @return simulated time
   */
  public Duration now() {
    return Duration.ofNanos(world.eventLoop().nowNanos());
  }

  /**
   * Returns the random numbers that belong to no process.
   *
   * @return seeded
   */
  public SplittableRandom random() {
    return world.userRandom();
  }
}
