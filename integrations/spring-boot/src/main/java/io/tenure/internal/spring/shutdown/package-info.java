/** Closes the clients after the beans whose work may hold their locks. */
@NullMarked
package io.tenure.internal.spring.shutdown;

import org.jspecify.annotations.NullMarked;
