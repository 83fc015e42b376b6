package dev.faultline.harness.cluster;

import dev.faultline.checkers.logs.ExitSignal;
import dev.faultline.nemeses.fault.StandardFault;
import java.util.List;
import java.util.Set;

/** The exits of a node that the active faults explain, from the fewest to the most. */
public enum AllowedExit {
  NONE,
  /**
   * Any exit but an abort, a segmentation fault or the like. A node that was removed or asked to
   * shut down, or finds no cluster to join, may report that with any exit code.
   */
  ORDERLY,
  ANY;

  /** Returns what is allowed while {@code faults}, each of which may end the node, are active. */
  public static AllowedExit during(Set<String> faults) {
    if (faults.isEmpty()) {
      return NONE;
    }
    return List.of(StandardFault.MEMBER.label(), StandardFault.UPGRADE.label()).containsAll(faults)
        ? ORDERLY
        : ANY;
  }

  public boolean includes(int exitCode) {
    return switch (this) {
      case NONE -> false;
      case ORDERLY -> ExitSignal.of(exitCode).filter(ExitSignal::isProgramError).isEmpty();
      case ANY -> true;
    };
  }
}
