/**
 * Code that several of Tenure's own modules share. It is not API, and may change in any version, so
 * all artifacts of an application must have the same version.
 *
 * <p>A <i>lane</i> is a serial executor without a thread of its own; see {@link
 * io.tenure.internal.support.Lane}. Each client has one, and so has each connection of the
 * compare-and-swap engine.
 */
@NullMarked
package io.tenure.internal.support;

import org.jspecify.annotations.NullMarked;
