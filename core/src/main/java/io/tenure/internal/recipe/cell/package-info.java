/** Reads and writes cells. */
@NullMarked
package io.tenure.internal.recipe.cell;

import org.jspecify.annotations.NullMarked;
