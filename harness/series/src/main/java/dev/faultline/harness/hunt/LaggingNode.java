package dev.faultline.harness.hunt;

import static dev.faultline.nemeses.fault.StandardFault.KILL;
import static dev.faultline.nemeses.fault.StandardFault.PARTITION;
import static dev.faultline.nemeses.fault.StandardFault.PAUSE;
import static java.time.Duration.ofSeconds;

import dev.faultline.harness.interpreter.InterpreterSettings.ClientRouting;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.system.HuntProfile;
import dev.faultline.harness.system.Variants.SnapshotRule;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.Failpoint.Timing;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.PartitionShape;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.plan.EndCondition;
import dev.faultline.nemeses.plan.FailpointText;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The recipe that cuts off a node until it has missed so many writes that it needs a snapshot. */
record LaggingNode(SnapshotRule rule, Roles roles) {

  /** In one of this many such runs, the node falls behind again while it installs a snapshot. */
  private static final int REPEATED_ONE_IN = 6;

  private static final Duration DEFAULT_SNAPSHOT_GAP = Duration.ofSeconds(45);

  /** The time in which the node falls behind for the second time, and catches up. */
  private static final Duration SECOND_LAG_TIME = Duration.ofSeconds(25);

  Recipe recipe() {
    return Recipe.of("lagging-node", run -> !run.hasOneNode() && run.choosesFaults(), this::plan);
  }

  private void plan(RunDraft run, RandomGenerator random) {
    rule.arguments().forEach(run::addArgument);
    run.set(FaultSettings.UNTIL, Optional.of(new EndCondition.Writes(rule.writes())));
    run.set(
        LoadSettings.CLIENTS, ClientRouting.PINNED); // Watchers must stay with the node that lags.
    run.set(LoadSettings.RATE, 100.0);
    HuntProfile profile = run.space().variants().profile();
    run.set(ClusterSettings.ELECTION, Collections.min(run.space().electionTimeouts()));
    run.heartbeatsPerTimeout = 5;
    if (random.nextInt(4) > 0) { // Otherwise any workload, so that snapshots also hold leases.
      run.chooseWorkload(random, List.of("watch"));
    }
    run.chooseFaults(
        random,
        List.of(new FaultSpec(PARTITION, PartitionShape.ISOLATE_ONE)),
        List.of(new FaultSpec(PARTITION, PartitionShape.ISOLATE_ONE)),
        List.of(new FaultSpec(PAUSE, Target.ONE)),
        List.of(new FaultSpec(KILL, Target.ONE)));
    int seconds = run.space().lagSeconds(rule);
    run.set(FaultSettings.FAULT_DURATION, ofSeconds(seconds));
    if (rule.writes() < SearchSpace.MANY_WRITES) {
      run.set(FaultSettings.EVERY, ofSeconds(seconds));
      run.set(LoadSettings.DURATION, ofSeconds(3L * seconds));
    } else {
      run.set(ClusterSettings.NODES, 3);
      // Other faults would hold up the writes.
      run.set(
          SimulatorFaultOptions.WITHOUT,
          List.of(
              SimulatorFault.LOSS,
              SimulatorFault.DELAY,
              SimulatorFault.STALL,
              SimulatorFault.POWER_LOSS));
      run.set(FaultSettings.EVERY, ofSeconds(2L * seconds));
      run.set(LoadSettings.DURATION, ofSeconds(5L * seconds / 2));
    }
    if (random.nextInt(REPEATED_ONE_IN) == 0
        && !run.isSmall
        && allowsSnapshotRenameStall(run.space())) {
      lagTwice(run, profile.snapshotGap().orElse(DEFAULT_SNAPSHOT_GAP), random);
    }
  }

  private boolean allowsSnapshotRenameStall(SearchSpace space) {
    return space.allows(PARTITION)
        && space.allows(PAUSE)
        && space.given().text(FaultSettings.FAILPOINT).isEmpty()
        && roles.named().isEmpty();
  }

  /**
   * Cuts off the same node twice, and stalls the thread that stores or installs its first snapshot
   * until the end of the workload. The second snapshot then overtakes the first. A leader may keep
   * its log for a while after it has sent a snapshot, so the partitions are far apart.
   */
  private static void lagTwice(RunDraft run, Duration gap, RandomGenerator random) {
    Duration duration = gap.plus(SECOND_LAG_TIME);
    run.setFaults(List.of(PARTITION.on("n2")));
    run.set(FaultSettings.EVERY, gap);
    run.set(LoadSettings.DURATION, duration);
    run.set(LoadSettings.RATE, 10.0);
    Failpoint stall =
        new Failpoint(
            Action.STALL,
            Timing.BEFORE,
            SitePattern.any(SiteCall.RENAME),
            random.nextInt(1, 3),
            /* isOptional= */ true);
    run.set(
        FaultSettings.FAILPOINT, List.of(new FailpointText(stall, "n2", Duration.ZERO, duration)));
    run.pin(FaultSettings.FINAL_RESTART, false); // The stalled thread must get to continue.
  }
}
