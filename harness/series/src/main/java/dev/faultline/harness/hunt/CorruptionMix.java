package dev.faultline.harness.hunt;

import static dev.faultline.nemeses.fault.StandardFault.CORRUPT;

import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.UpgradeSettings;
import dev.faultline.nemeses.plan.UpgradePlan.Rollback;
import java.util.Objects;

/**
 * Adds the fault {@code corrupt} to some runs of a system whose file lists it among its faults.
 * Other systems get it only on request, because few of them checksum all their files.
 */
final class CorruptionMix implements Modifier {

  /** The smallest cluster that has a minority. */
  private static final int MIN_NODES = 3;

  @Override
  public void apply(RunDraft run) {
    SearchSpace space = run.space();
    if (run.choosesFaults()
        && space.faults().containsKey(CORRUPT)
        && !run.hasSequences()
        && (space.faults().size() == 1 || run.draws("corruption"))
        && run.requireNodes(MIN_NODES)) {
      Objects.requireNonNull(space.faults().get(CORRUPT)).forEach(run::addFault);
    }
  }

  /**
   * Enlarges a cluster that is too small for the corruption or rollback that the user asked for.
   */
  static void fitNodes(RunDraft run) {
    GivenOptions given = run.space().given();
    if ((!run.choosesFaults() && run.faults().stream().anyMatch(fault -> fault.kind() == CORRUPT))
        || given.text(UpgradeSettings.ROLLBACK).orElse("").equals(Rollback.MIXED.label())) {
      run.requireNodes(MIN_NODES);
    }
  }
}
