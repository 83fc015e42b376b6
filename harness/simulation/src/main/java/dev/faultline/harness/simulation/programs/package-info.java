/**
 * Simulated clusters of unmodified programs. {@link
 * dev.faultline.harness.simulation.programs.ProgramCluster} manages the nodes for both the Java and
 * the Linux simulator, which supply a {@link dev.faultline.harness.simulation.programs.NodeMachine}
 * for each node. Clients and probes run on a {@link
 * dev.faultline.harness.simulation.programs.ClientHost}.
 */
@NullMarked
package dev.faultline.harness.simulation.programs;

import org.jspecify.annotations.NullMarked;
