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
final class CorruptionStrategy implements Strategy {

  /** One in this many runs gets the fault, unless it is the system's only one. */
  private static final int CORRUPTION_ONE_IN = 4;

  /** The smallest cluster that has a minority. */
  private static final int MIN_NODES = 3;

  @Override
  public void apply(RunDraft run) {
    SearchSpace space = run.space();
    if (run.choosesFaults()
        && space.faults().containsKey(CORRUPT)
        && (space.faults().size() == 1 || run.random("corruption").nextInt(CORRUPTION_ONE_IN) == 0)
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
