package dev.faultline.harness.vary;

import dev.faultline.harness.system.NodeWatch;

/** One way to change a run. */
public interface Variation {

  /**
   * Returns the configuration of run {@code number} of this variation, counted from 0. It has no
   * side effects.
   */
  Candidate run(int number);

  /** Returns an observer that may suppress the simulator's faults, in runs that are not stored. */
  default NodeWatch watch() {
    return NodeWatch.NONE;
  }
}
