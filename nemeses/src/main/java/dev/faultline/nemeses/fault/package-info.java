/**
 * The kinds of faults, and the cluster state that results from them.
 *
 * <p><b>Problem.</b> Faults overlap. If each fault changed the cluster when it started and reverted
 * the change when it ended, the end of a slow link would also heal a partition that had started in
 * between, and a node could be resumed after it had been killed. When one fault silently heals
 * another, a run passes without testing what it should.
 *
 * <p><b>Design.</b> A {@link dev.faultline.nemeses.fault.Fault} is plain data in which every random
 * choice has been made. When it is applied, the only remaining unknown, the current leader, is
 * filled in to give an {@link dev.faultline.nemeses.fault.ActiveFault}. {@link
 * dev.faultline.nemeses.fault.ActiveFaults} is the set of those, and the state of links and nodes
 * is a function of that set. Healing never reverts a change: it removes a fault from the set and
 * recomputes the state.
 *
 * <p><b>Example.</b> n1 is killed from 1 s to 5 s and paused from 2 s to 8 s. Its condition is DOWN
 * from 1 s, still DOWN at 2 s, PAUSED from 5 s (it is restarted and immediately suspended), and
 * RUNNING from 8 s.
 *
 * <p>Tested by {@code ActiveFaultsTest} (composition) and {@code PartitionShapeTest}.
 */
@NullMarked
package dev.faultline.nemeses.fault;

import org.jspecify.annotations.NullMarked;
