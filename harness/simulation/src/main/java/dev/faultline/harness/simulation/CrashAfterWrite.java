package dev.faultline.harness.simulation;

import dev.faultline.nemeses.NodeCondition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Injects a power failure immediately after a node has written, renamed or deleted a file. The
 * failure hits that machine alone, about half of the machines, or all of them. Synced data
 * survives. Rare kinds of change trigger it more often, because a log is written constantly, but
 * the files that recovery depends on rarely are.
 */
final class CrashAfterWrite {

  /** Thrown to abort the current task of a node whose machine has lost power. */
  static final class PowerFailure extends Error {

    private PowerFailure(String change) {
      super("lost power right after '" + change + "'", null, false, false);
    }
  }

  /** The number of changes of one kind after which the probability of a power failure is halved. */
  private static final double HALVING_CHANGE_COUNT = 10;

  /**
   * The probability that each other node also loses power. One value is chosen at random per
   * failure.
   */
  private static final double[] SPREAD_PROBABILITIES = {0, 0.5, 1};

  private final SimulatedCluster cluster;
  private final RandomGenerator random;
  private final Map<String, Integer> changeCounts = new HashMap<>(); // Never iterated.

  CrashAfterWrite(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.random;
  }

  /**
   * Called after a file change, and may throw a PowerFailure. {@code kind} identifies the operation
   * and the kind of file.
   */
  void onFileChange(String kind, SimulatorFaultRates faultRates) {
    int earlierCount = changeCounts.merge(kind, 1, Integer::sum) - 1;
    if (random.nextDouble()
        < faultRates.rate(SimulatorFault.CRASH_AFTER_WRITE)
            / (1 + earlierCount / HALVING_CHANGE_COUNT)) {
      throw new PowerFailure(kind);
    }
  }

  /** Crashes and restarts {@code host}, whose power has failed, and possibly other hosts too. */
  void cutPower(SimulatedHost host, PowerFailure failure) {
    host.traceFault(String.valueOf(failure.getMessage()));
    double spreadProbability = SPREAD_PROBABILITIES[random.nextInt(SPREAD_PROBABILITIES.length)];
    List<SimulatedHost> affected =
        cluster.hosts().stream()
            .filter(each ->
                each == host
                    || (each.condition() == NodeCondition.RUNNING
                        && random.nextDouble() < spreadProbability))
            .toList();
    affected.forEach(SimulatedHost::crashOutsidePlan);
    affected.forEach(SimulatedHost::start);
  }
}
