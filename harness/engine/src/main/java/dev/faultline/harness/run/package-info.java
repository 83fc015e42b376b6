/**
 * Executes one run, from a resolved scenario to a verdict and an exit code.
 *
 * <p>A run removes resources left behind by crashed Faultline processes, starts the cluster, and
 * waits until it observes a leader. It then runs the clients and the fault plan concurrently.
 * Afterwards it heals all faults, waits until it <em>observes</em> recovery, and reads every key
 * through every node. Finally it stops the cluster, checks the history and writes the report.
 * Everything between starting and stopping the cluster runs on one {@link
 * dev.faultline.harness.loop.Scheduler}. Every step has a deadline, so a hung client, node or fault
 * cannot hang the run.
 *
 * <p>{@code RecoveryView} defines recovery. The final reads are made even if the cluster did not
 * recover. The workload's verdict is VALID only if the reads could have revealed a violation
 * ({@code Observations}).
 *
 * <p>A {@link dev.faultline.harness.run.lifecycle.RunEnvironment} supplies time, threads and the
 * cluster. {@link dev.faultline.harness.run.LocalEnvironment} uses the real machine, and is the
 * only place where a run blocks. Tests execute whole runs in virtual time on a single thread; see
 * {@code RunLifecycleTest} and {@code ClusterPhaseTest}.
 */
@NullMarked
package dev.faultline.harness.run;

import org.jspecify.annotations.NullMarked;
