package dev.faultline.harness.hunt;

import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.StandardFault;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The recipe for one node, which has no protocol to test. Many clients contend while threads stall,
 * and restarts expose races with background writers.
 */
final class SingleNodeRaces {
  private static final int CLIENTS = 8;

  private SingleNodeRaces() {}

  static Recipe recipe(SearchSpace space, Roles roles) {
    boolean isPossible =
        space.isLinuxProgram() && roles.supporting().isEmpty() && space.allows(StandardFault.KILL);
    return Recipe.of(
        "races",
        run -> isPossible && run.hasOneNode() && run.choosesFaults(),
        SingleNodeRaces::plan);
  }

  private static void plan(RunDraft run, RandomGenerator random) {
    run.stallThreads();
    run.choose(CommonOptions.READERS, random, 0, 50);
    run.setClientsPerNode(CLIENTS);
    run.setFaults(
        List.of(
            run.space().diskFaults().contains(SearchSpace.POWER_CUT)
                ? SearchSpace.POWER_CUT
                : StandardFault.KILL.any()));
    run.set(FaultSettings.EVERY, Duration.ofSeconds(1));
    run.set(FaultSettings.FAULT_DURATION, Duration.ofMillis(100));
  }
}
