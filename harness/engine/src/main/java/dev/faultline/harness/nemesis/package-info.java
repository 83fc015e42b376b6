/**
 * Executes a fault plan and verifies that each fault took effect.
 *
 * <p><b>Problem.</b> A nemesis can fail silently. A proxy may confirm a partition but still forward
 * traffic, a pause may hit a dead process, or a kill may hang and block healing. A run whose faults
 * had no effect passes but proves nothing. A run whose faults were not removed fails but proves
 * nothing either.
 *
 * <p><b>Design.</b> {@link dev.faultline.harness.nemesis.PlanRunner} runs on the run's event loop
 * and never blocks. Every call to the cluster has a deadline, after which its response is ignored.
 * A step adds its fault to the set of active faults when it starts, and removes it when it stops.
 * The desired state of links and nodes is computed from that set ({@link
 * dev.faultline.nemeses.fault.ActiveFaults}), and {@code ClusterReconciler} applies it, one call at
 * a time for each node. A change counts only once it has been observed, through a probe over the
 * link or the state of the process.
 *
 * <p>Every fault goes through the life cycle of {@code Step}: its trigger fires, its targets are
 * found, and its action is applied and removed. An {@code Injector} supplies only the mechanism.
 * {@code StateInjector} holds links and nodes in a state, and the others serve failpoints, call
 * faults, maintenance operations, and restarts with another version or damaged data. Steps share a
 * {@code StepContext}, and do not know the runner.
 *
 * <p><b>Example.</b> At 12 s, {@code pause:leader} is due. All nodes are asked for their status.
 * Node n2 claims to lead in term 7 and n4 in term 6, so n2 is the target. The fault is written to
 * the ledger, and the history gets {@code start … "targets":["n2"],"effect":"pending"}. Then n2 is
 * paused. Once its process is observed to be stopped, the fault is effective. At 15 s, n2 is
 * resumed and observed to run, and the history gets {@code stop … "effect":"effective"}.
 *
 * <p>Tested by {@code PlanRunnerTest} and {@code EffectVerifierTest}.
 */
@NullMarked
package dev.faultline.harness.nemesis;

import org.jspecify.annotations.NullMarked;
