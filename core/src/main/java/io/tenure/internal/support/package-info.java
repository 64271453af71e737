/**
 * Code that several of Tenure's own modules share. It is not API, and may change in any version.
 */
@NullMarked
package io.tenure.internal.support;

import org.jspecify.annotations.NullMarked;
