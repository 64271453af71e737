/**
 * Tests for backends: {@link io.tenure.testkit.BackendContract}, which every backend passes on a
 * real store, with its faults, recorders and waits.
 */
@NullMarked
package io.tenure.testkit;

import org.jspecify.annotations.NullMarked;
