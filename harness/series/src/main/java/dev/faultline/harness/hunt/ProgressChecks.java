package dev.faultline.harness.hunt;

import dev.faultline.harness.scenario.FaultSettings;

/**
 * Adds {@code --require-progress} to runs of a consensus system. Half of the runs without sequences
 * lack it, so that random faults still hit a cluster that has not recovered from the last one.
 */
final class ProgressChecks implements Modifier {

  @Override
  public void apply(RunDraft run) {
    // The check's own writes would keep an idle system busy.
    if (!run.isNearlyIdle
        && run.canFailOver()
        && (run.hasSequences() || run.draws("progress-checks"))) {
      run.set(FaultSettings.REQUIRE_PROGRESS, true);
    }
  }
}
