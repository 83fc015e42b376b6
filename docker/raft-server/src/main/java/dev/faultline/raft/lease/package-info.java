/**
 * Leases, whose attached keys are deleted unless the owner renews the lease in time.
 *
 * <p><b>Problem.</b> Nodes have independent clocks, but must agree on when a lease expires. If a
 * key is deleted on one node and present on another, a lock can have two owners. A client must also
 * be able to rely on its own clock: the lease must exist until its time to live (TTL) has passed
 * since the client sent its last successful renewal.
 *
 * <p><b>Design.</b> Every lease operation is a command in the log: grant, keep-alive, revocation
 * and expiry. Each node measures the time since it applied the last renewal with its own clock, but
 * only the leader acts on it. The leader proposes to expire the lease <em>if it has not been
 * renewed since</em>, so a keep-alive that reaches the log first wins. A new leader restarts all
 * TTLs when it takes office, because clients could not renew while there was no leader. etcd
 * instead keeps renewals in the leader's memory, which saves writes but requires a second
 * communication path between nodes.
 *
 * <p><b>Example.</b> With a TTL of 10 s:
 *
 * <pre>
 *   #7  grant 1        at 0 s
 *   #9  keep alive 1   at 4 s     response: TTL 10 s
 *       the leader crashes at 6 s; a new one is elected at 8 s
 *   #12 expire 1 if last renewed by #9, proposed at 18 s, not at 14 s
 * </pre>
 *
 * <p>Tested by {@code LeaseTest}.
 */
@NullMarked
package dev.faultline.raft.lease;

import org.jspecify.annotations.NullMarked;
