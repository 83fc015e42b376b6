package dev.faultline.harness.cluster;

import dev.faultline.checkers.logs.CrashMessage;
import dev.faultline.checkers.logs.ExitSignal;
import dev.faultline.nemeses.fault.StandardFault;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The exits of a node that the active faults explain, from the fewest to the most. */
public enum AllowedExit {
  NONE,
  /**
   * Any exit but a crash: an abort, a segmentation fault, or their equivalent in a language that
   * exits with an ordinary code instead. A node that was removed or asked to shut down, or finds no
   * cluster to join, may report that with any exit code.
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

  /** Returns whether an exit is allowed. May read the end of the node's {@code log}. */
  public boolean includes(int exitCode, Path log) {
    return switch (this) {
      case NONE -> false;
      case ORDERLY ->
          ExitSignal.of(exitCode)
              .map(signal -> !signal.isProgramError())
              .orElseGet(() -> exitCode == 0 || !CrashMessage.endsWithRuntimeError(log));
      case ANY -> true;
    };
  }
}
