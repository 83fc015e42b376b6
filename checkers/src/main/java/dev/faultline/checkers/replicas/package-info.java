/**
 * Checks that the nodes of a cluster agree on their leaders and their data.
 *
 * <p>A workload's checker sees only what clients happened to read. A node can lose or repeat a
 * change without any client noticing, for example if the key is overwritten soon afterwards. The
 * harness therefore reads each node's own copy at the end, and records a {@link
 * dev.faultline.checkers.replicas.ReplicaReport} in the history.
 *
 * <p>A node that lags or does not answer is not a violation of that comparison. Contents are
 * compared only between nodes at the same position in the replicated log. Positions are compared
 * only if the reads are linearizable, as etcd's are.
 *
 * <p>If nodes report their state, the history also has a {@link
 * dev.faultline.checkers.faults.StateSample} of each, several times a second. Samples are not
 * simultaneous, so they are compared only by term or by position, never by time. A node that does
 * not catch up is a {@link dev.faultline.checkers.recovery.ReplicaLag}.
 */
@NullMarked
package dev.faultline.checkers.replicas;

import org.jspecify.annotations.NullMarked;
