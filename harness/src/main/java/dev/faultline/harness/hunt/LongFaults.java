package dev.faultline.harness.hunt;

import com.google.common.collect.Comparators;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.nemeses.fault.StandardFault;
import java.time.Duration;

/**
 * Makes the random faults of a Linux program outlast an election. A leader that is paused or cut
 * off for less than that simply continues afterwards.
 */
final class LongFaults implements Modifier {
  /** Followers commonly wait for up to two election timeouts, and the winner then needs a write. */
  private static final int FAILOVER_TIMEOUTS = 3;

  private static final int MIN_FAULTS_PER_RUN = 3;

  @Override
  public void apply(RunDraft run) {
    // A crash always deposes a leader, so frequent crashes are worth more than long ones.
    boolean hasCrashes =
        run.faults().contains(StandardFault.KILL.any())
            || run.faults().contains(SearchSpace.POWER_CUT);
    if (hasCrashes
        || !run.choosesFaults()
        || !run.canFailOver()
        || run.hasSequences()
        || run.hasEndCondition()) {
      return;
    }
    Duration election = run.get(ClusterSettings.ELECTION).orElseThrow();
    Duration failover = election.multipliedBy(FAILOVER_TIMEOUTS);
    Duration interval = failover.plus(election);
    Duration total = run.get(LoadSettings.DURATION).orElseThrow();
    if (interval.multipliedBy(MIN_FAULTS_PER_RUN).compareTo(total) <= 0
        && run.draws("long-faults")) {
      raise(run, FaultSettings.FAULT_DURATION, failover);
      raise(run, FaultSettings.EVERY, interval);
    }
  }

  private static void raise(RunDraft run, ScenarioKey<Duration> key, Duration min) {
    run.set(key, Comparators.max(run.get(key).orElse(min), min));
  }
}
