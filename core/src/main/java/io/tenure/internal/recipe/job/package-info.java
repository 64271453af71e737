/** Runs scheduled jobs, and lets operators see and control them. */
@NullMarked
package io.tenure.internal.recipe.job;

import org.jspecify.annotations.NullMarked;
