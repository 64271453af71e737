/** Acquires locks. */
@NullMarked
package io.tenure.internal.recipe.lock;

import org.jspecify.annotations.NullMarked;
