/** Elections on Kubernetes beside those of fabric8 and the official client. */
@NullMarked
package io.tenure.benchmarks.electors;

import org.jspecify.annotations.NullMarked;
