/**
 * A fault-injection test on a cluster of three nodes: nodes and clients are killed, stopped and
 * partitioned while clients compete for a few names, and their histories are checked afterwards.
 */
@NullMarked
package io.tenure.testkit.chaos;

import org.jspecify.annotations.NullMarked;
