/**
 * Three programs that disturb real processes and check the results.
 *
 * <ul>
 *   <li>{@link io.tenure.drills.Drill} kills, freezes and stops the leader of three replicas.
 *   <li>{@link io.tenure.drills.Availability} measures how long a failover takes.
 *   <li>{@link io.tenure.drills.Chaos} injects faults into clusters of the stores.
 * </ul>
 */
@NullMarked
package io.tenure.drills;

import org.jspecify.annotations.NullMarked;
