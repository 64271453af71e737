/**
 * Opens with today's code what an earlier version has stored. The data are files of keys and
 * values, loaded into a real store.
 */
@NullMarked
package io.tenure.testkit.stored;

import org.jspecify.annotations.NullMarked;
