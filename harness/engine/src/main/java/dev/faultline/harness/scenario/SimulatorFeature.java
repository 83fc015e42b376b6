package dev.faultline.harness.scenario;

import dev.faultline.checkers.Labelled;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.plan.FaultPlan;

/**
 * A part of the simulation of unmodified servers that is normally enabled only if the fault plan
 * needs it. Disabling one changes the run from its start, so a tool that removes a fault from a
 * plan keeps them enabled with {@code --always}.
 */
public enum SimulatorFeature implements Labelled {
  /**
   * The background faults that the seed selects. A plan needs a fault other than an upgrade to
   * enable them.
   */
  BACKGROUND_FAULTS,
  /** The interception of writes to files, which disk faults need. */
  WRITE_TRACKING;

  /** Returns whether {@code plan} enables this feature on a cluster of {@code nodes} nodes. */
  public boolean isNeededBy(FaultPlan plan, int nodes) {
    return switch (this) {
      case BACKGROUND_FAULTS -> !plan.kinds().stream().allMatch(StandardFault.UPGRADE::equals);
      case WRITE_TRACKING ->
          plan.requiredCapabilities(nodes).contains(Capability.DISK)
              || plan.requiredCapabilities(nodes).contains(Capability.FAILPOINTS);
    };
  }
}
