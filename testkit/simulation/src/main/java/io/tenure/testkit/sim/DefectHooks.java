package io.tenure.testkit.sim;

import io.tenure.spi.Backend;
import io.tenure.spi.Ticker;

/** Wrappers around the client's parts, by which a test of the simulation injects a defect. */
interface DefectHooks {
  /** No defect. */
  DefectHooks NONE = new DefectHooks() {};

  default Backend backend(Backend real, Replica replica) {
    return real;
  }

  default Ticker ticker(Ticker real, Replica replica) {
    return real;
  }
}
