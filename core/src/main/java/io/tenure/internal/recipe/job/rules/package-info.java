/**
 * Decides what a job or key does next. The functions get the cells' contents and the time as
 * arguments, and neither send requests nor log.
 *
 * <p>This package is internal to Tenure and may change with every release.
 */
@NullMarked
package io.tenure.internal.recipe.job.rules;

import org.jspecify.annotations.NullMarked;
