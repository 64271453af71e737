/** Removes the entries of crashed processes. */
@NullMarked
package io.tenure.internal.crash;

import org.jspecify.annotations.NullMarked;
