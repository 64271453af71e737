/**
 * Deterministic simulation: the real recipes and a user's own code, under a virtual clock, against
 * a simulated store, with random faults.
 *
 * <p>Everything runs one step at a time. The same seed gives the same schedule, so a failure can be
 * replayed. Start with {@link io.tenure.testkit.sim.Simulation}.
 */
@NullMarked
package io.tenure.testkit.sim;

import org.jspecify.annotations.NullMarked;
