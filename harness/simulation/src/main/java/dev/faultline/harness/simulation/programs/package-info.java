/**
 * Simulated clusters of unmodified programs. {@link
 * dev.faultline.harness.simulation.programs.ProgramCluster} manages the nodes for both the Java and
 * the Linux simulator, which supply a {@link dev.faultline.harness.simulation.programs.NodeMachine}
 * for each node. Clients and probes run on a {@link
 * dev.faultline.harness.simulation.programs.ClientHost}.
 *
 * <p>The clients determine whether a run of Linux programs needs a patched JDK. The etcd and HTTP
 * clients and test commands need no threads, and use {@code EventLoopClientHost}. Java and JDBC
 * drivers and custom faults need the simulated threads of {@code JavaClientHost}, so the run moves
 * to a patched child JVM.
 *
 * <p>{@code DiskTracer} finds what a power loss discarded by comparing the data directory before
 * and after it, so its report is independent of the crash model.
 */
@NullMarked
package dev.faultline.harness.simulation.programs;

import org.jspecify.annotations.NullMarked;
