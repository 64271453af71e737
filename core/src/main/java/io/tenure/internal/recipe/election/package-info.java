/** Elects a leader. */
@NullMarked
package io.tenure.internal.recipe.election;

import org.jspecify.annotations.NullMarked;
