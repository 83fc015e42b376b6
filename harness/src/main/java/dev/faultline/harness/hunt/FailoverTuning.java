package dev.faultline.harness.hunt;

import com.google.common.collect.Comparators;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.system.HuntProfile;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.plan.FaultSequence;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Adjusts the default timings and load for a Linux program that elects a leader, so that a hunt has
 * more failovers for its processor time. Must apply after the faults and thread stalls are chosen.
 */
final class FailoverTuning implements Strategy {
  /** Followers commonly wait for up to two election timeouts, and the winner then needs a write. */
  private static final int FAILOVER_TIMEOUTS = 3;

  private static final int MIN_FAULTS_PER_RUN = 3;

  /** One in this many runs keeps its short faults, which end during an election. */
  private static final int SHORT_FAULTS_ONE_IN = 3;

  /** One in this many runs keeps its rate, since batching and pipelining need concurrent writes. */
  private static final int FULL_LOAD_ONE_IN = 4;

  /** Returns whether the system elects a leader, and leaves the tuning of hunts to Faultline. */
  static boolean appliesTo(SearchSpace space) {
    return space.isLinuxProgram()
        && space.variants().profile().equals(HuntProfile.NONE)
        && !SequenceMix.usable(space).isEmpty();
  }

  @Override
  public void apply(RunDraft run) {
    if (!run.choosesFaults()
        || run.get(ClusterSettings.NODES).orElse(0) < FaultSequence.MIN_NODES) {
      return;
    }
    RandomGenerator random = run.random("failover tuning");
    if (!run.hasSequences() && !run.hasEndCondition()) {
      makeFaultsOutlastElections(run, random);
    }
    if (!needsLoad(run) && random.nextInt(FULL_LOAD_ONE_IN) > 0) {
      // Requests take more than half of a run's time, but a few per term show most of the harm.
      double lightRate = RunDraft.pickOne(List.of(25.0, 50.0), random);
      run.set(LoadSettings.RATE, Math.min(lightRate, run.options().value(LoadSettings.RATE)));
    }
  }

  /** A leader that is paused or cut off for less than a failover simply continues afterwards. */
  private static void makeFaultsOutlastElections(RunDraft run, RandomGenerator random) {
    Duration usualElection = Collections.min(Themes.electionTimeouts(HuntProfile.NONE));
    if (run.get(ClusterSettings.ELECTION).orElseThrow().compareTo(usualElection) < 0) {
      return; // The theme restarts nodes during elections.
    }
    run.set(ClusterSettings.ELECTION, usualElection);
    run.heartbeatsPerTimeout = 5;
    Duration election = run.get(ClusterSettings.ELECTION).orElseThrow();
    Duration failover = election.multipliedBy(FAILOVER_TIMEOUTS);
    Duration interval = failover.plus(election);
    boolean fits =
        interval
                .multipliedBy(MIN_FAULTS_PER_RUN)
                .compareTo(run.get(LoadSettings.DURATION).orElseThrow())
            <= 0;
    // A crash always deposes a leader, so frequent crashes are worth more than long ones.
    boolean hasCrashes =
        run.faults().contains(StandardFault.KILL.any())
            || run.faults().contains(SearchSpace.POWER_CUT);
    if (fits && !hasCrashes && random.nextInt(SHORT_FAULTS_ONE_IN) > 0) {
      raise(run, FaultSettings.FAULT_DURATION, failover);
      raise(run, FaultSettings.EVERY, interval);
    }
  }

  private static void raise(RunDraft run, ScenarioKey<Duration> key, Duration min) {
    run.set(key, Comparators.max(run.get(key).orElse(min), min));
  }

  /** Randomly timed faults and thread stalls do harm only if they meet a request in progress. */
  private static boolean needsLoad(RunDraft run) {
    List<SimulatorFault> enabled = run.get(SimulatorFaultOptions.WITH).orElse(List.of());
    return !(run.hasSequences() || run.hasEndCondition())
        || enabled.contains(SimulatorFault.LOCK_STALLS)
        || enabled.contains(SimulatorFault.ACCESS_STALLS);
  }
}
