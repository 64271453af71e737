/**
 * Implements locks. A {@code QueuedLock} only describes a lock. Each attempt to acquire it is a
 * {@code LockCall}, which runs on the lane and has one contender and one timeout.
 *
 * <p>A lease can end before its caller gets it. {@code QueuedLock} then repeats the attempt for a
 * blocking call, and {@code AsyncAcquire} repeats it for a future.
 */
@NullMarked
package io.tenure.internal.recipe.lock;

import org.jspecify.annotations.NullMarked;
