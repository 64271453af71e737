/** Runs a user's work while a latch leads. */
@NullMarked
package io.tenure.internal.recipe.task;

import org.jspecify.annotations.NullMarked;
