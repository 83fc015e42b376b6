package dev.faultline.harness.vary;

import dev.faultline.harness.system.NodeWatch;

/** One way to change a run. */
public interface Variation {

  /** Returns the configuration of the next run with this change. Called once for each run. */
  Candidate nextRun();

  /** Returns an observer that may suppress the simulator's faults, in runs that are not stored. */
  default NodeWatch watch() {
    return NodeWatch.NONE;
  }
}
