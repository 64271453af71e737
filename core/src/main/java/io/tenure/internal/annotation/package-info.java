/** Annotations that IDEs and linters read from the class files of the API. */
@NullMarked
package io.tenure.internal.annotation;

import org.jspecify.annotations.NullMarked;
