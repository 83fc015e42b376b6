package dev.faultline.harness.hunt;

import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.nemeses.plan.FaultSequence;

/**
 * Adds {@code --require-progress} to runs of a consensus system. Half of the runs without sequences
 * lack it, so that random faults still hit a cluster that has not recovered from the last one.
 */
final class ProgressChecks implements Strategy {

  @Override
  public void apply(RunDraft run) {
    // The check's own writes would keep an idle system busy.
    if (!run.isNearlyIdle
        && run.get(ClusterSettings.NODES).orElse(0) >= FaultSequence.MIN_NODES
        && (run.hasSequences() || run.random("progress checks").nextBoolean())) {
      run.set(FaultSettings.REQUIRE_PROGRESS, true);
    }
  }
}
