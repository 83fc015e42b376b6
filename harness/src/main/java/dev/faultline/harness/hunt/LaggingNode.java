package dev.faultline.harness.hunt;

import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.system.Variants.SnapshotRule;
import dev.faultline.nemeses.plan.EndCondition;
import java.util.List;
import java.util.random.RandomGenerator;

/** Makes some runs cut off a node until it has missed so many writes that it needs a snapshot. */
record LaggingNode(SnapshotRule rule) implements Strategy {

  private static final int ONE_IN = 5;

  /** From this many writes on, a run has time for only one snapshot. */
  private static final int MANY_WRITES = 1_000;

  /** The writes per second that a simulated cluster can be expected to acknowledge. */
  private static final int WRITE_RATE = 2_000;

  @Override
  public void apply(RunDraft run) {
    RandomGenerator random = run.random("lagging node");
    if (random.nextInt(ONE_IN) != 0 || run.hasOneNode() || !run.choosesFaults()) {
      return;
    }
    rule.arguments().forEach(run::addArgument);
    run.set(FaultSettings.UNTIL, new EndCondition.Writes(rule.writes()).toString());
    run.set(LoadSettings.CLIENTS, "pinned"); // Watchers must stay with the node that lags.
    run.set(LoadSettings.RATE, "100");
    run.set(ClusterSettings.ELECTION, "500ms");
    run.heartbeats = 5;
    if (random.nextInt(4) > 0) { // Otherwise any workload, so that snapshots also hold leases.
      run.chooseWorkload(random, List.of("watch"));
    }
    run.choose(
        FaultSettings.FAULTS,
        random,
        "partition:isolate-one",
        "partition:isolate-one",
        "pause:one",
        "kill:one");
    if (rule.writes() < MANY_WRITES) {
      run.set(FaultSettings.EVERY, "2s");
      run.set(FaultSettings.FOR, "2s");
      run.set(LoadSettings.DURATION, "6s");
      return;
    }
    run.set(ClusterSettings.NODES, "3");
    // These background faults would hold up the writes.
    run.set(SimulatorFaultOptions.WITHOUT, "loss,delay,stall,flicker");
    int seconds = 1 + Math.ceilDiv(rule.writes(), WRITE_RATE);
    run.set(FaultSettings.FOR, seconds + "s");
    run.set(FaultSettings.EVERY, 2 * seconds + "s");
    run.set(LoadSettings.DURATION, 5 * seconds / 2 + "s");
  }
}
