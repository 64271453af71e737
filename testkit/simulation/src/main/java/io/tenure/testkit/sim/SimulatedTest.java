package io.tenure.testkit.sim;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * One JUnit test that runs its method once for each of many seeds, as the scenario of a simulation.
 *
 * <pre>{@code
 * @SimulatedTest(schedules = 500)
 * void noWriteIsLost(Simulation sim) {
 *   sim.replicas(3, replica -> …);
 * }
 * }</pre>
 *
 * <p>The method takes a {@link Simulation}, places replicas and checks, and returns; the schedule
 * runs after that. The state of one schedule belongs in local variables: all schedules share the
 * test's instance and its fields, and methods that run before and after each test run once.
 *
 * <p>The test fails at the first seed in which a check fails. The configuration parameters (or
 * system properties) {@code tenure.sim.schedules} and {@code tenure.sim.seed} override {@link
 * #schedules} and {@link #firstSeed}, to reproduce a failure or run more seeds without a change of
 * the code.
 */
@Documented
@ExtendWith(SimulatedTestExtension.class)
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@Test
public @interface SimulatedTest {
  /**
   * The number of schedules.
   *
   * @return one or more
   */
  int schedules() default 500;

  /**
   * The first seed; the others follow it.
   *
   * @return any number
   */
  long firstSeed() default 1;

  /**
   * The stores, which the seeds take in turn.
   *
   * @return empty for memory, etcd, ZooKeeper and Consul
   */
  StoreProfile[] profiles() default {};

  /**
   * The kinds of faults that may happen.
   *
   * @return empty for all
   */
  FaultKind[] faults() default {};

  /**
   * The indexes of the faults that happen, as listed in the message of a failure.
   *
   * @return counted from 0, or -1 for no fault; empty for all
   */
  int[] onlyFaults() default {};

  /**
   * For how long faults happen, in simulated time.
   *
   * @return more than 0
   */
  long lastingSeconds() default 60;

  /**
   * What has to happen in at least one of the schedules, by the names that {@link
   * Simulation#sometimes} counts, so that a test fails if it never reaches the case that it is for.
   * Not checked when a parameter has selected the schedules.
   *
   * @return the names
   */
  String[] sometimes() default {};
}
