package dev.faultline.harness.system.model;

import java.util.List;

/**
 * A store whose hunts prefer the workloads that never overwrite a value, so that a lost write stays
 * visible.
 */
public interface CumulativeWorkloads extends Ability {
  /**
   * Returns the names of those whose every change is one atomic request or statement of this store.
   */
  List<String> cumulativeWorkloads();
}
