package dev.faultline.harness.linux.task;

import dev.faultline.harness.simulation.sites.CallSites;
import dev.faultline.harness.simulation.sites.FunctionCoverage;
import dev.faultline.harness.system.NodeWatch;
import org.jspecify.annotations.Nullable;

/**
 * The reasons for which a node's programs get breakpoints. They outlast its restarts.
 *
 * @param sites has the failpoints, and records the stalls
 * @param watch may suppress stalls, or be a {@link FunctionCoverage}
 */
public record Instrumentation(CallSites sites, StallSchedule stalls, NodeWatch watch) {

  @Nullable FunctionCoverage coverage() {
    return watch instanceof FunctionCoverage coverage ? coverage : null;
  }
}
