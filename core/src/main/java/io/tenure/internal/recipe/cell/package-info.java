/**
 * Implements {@link io.tenure.Cells}. A <i>cell</i> is a small versioned value in the store. A
 * <i>guarded</i> write succeeds only while the entry of its lease exists, and a <i>bound</i> cell
 * is deleted when its lease ends.
 *
 * <p>Each request is sent once, from the lane. The caller decides whether to repeat a write whose
 * outcome is unknown.
 */
@NullMarked
package io.tenure.internal.recipe.cell;

import org.jspecify.annotations.NullMarked;
