/** The summary at the end of a build. The tests of this package compare the docs with the code. */
@NullMarked
package io.tenure.manual;

import org.jspecify.annotations.NullMarked;
