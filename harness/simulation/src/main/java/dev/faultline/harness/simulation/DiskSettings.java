package dev.faultline.harness.simulation;

import dev.faultline.harness.crash.CrashRules;
import dev.faultline.harness.simulation.sites.BrokenSync;
import java.util.Optional;

/**
 * How the disks of one run's unmodified programs behave.
 *
 * @param tracksWrites whether the fault plan needs all writes to be intercepted
 */
public record DiskSettings(
    boolean tracksWrites, CrashRules rules, Optional<BrokenSync> brokenSync) {

  /** Returns the settings of a run with the standard crash model and no mutation. */
  public static DiskSettings standard(boolean tracksWrites) {
    return new DiskSettings(tracksWrites, CrashRules.standard(), Optional.empty());
  }
}
