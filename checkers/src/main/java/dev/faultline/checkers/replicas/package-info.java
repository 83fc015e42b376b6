/**
 * Checks that the nodes of a cluster hold the same data after a run.
 *
 * <p>A workload's checker sees only what clients happened to read. A node can lose or repeat a
 * change without any client noticing, for example if the key is overwritten soon afterwards. The
 * harness therefore reads each node's own copy at the end, and records a {@link
 * dev.faultline.checkers.replicas.ReplicaReport} in the history.
 *
 * <p>A node that lags or does not answer is not a violation. Contents are compared only between
 * nodes at the same position in the replicated log. Positions are compared only if the reads are
 * linearizable, as etcd's are.
 */
@NullMarked
package dev.faultline.checkers.replicas;

import org.jspecify.annotations.NullMarked;
