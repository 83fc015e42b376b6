/**
 * The interface between a consensus protocol and the server that hosts it: inputs, effects, log
 * entries and durable state.
 *
 * <p><b>Problem.</b> The server owns the clients, the disk, the sockets and the replicated data,
 * while the protocol decides the order in which commands take effect. Each must be replaceable
 * without the other: a second protocol runs on the same disk format, connections and store, and the
 * same protocol runs in a simulator.
 *
 * <p><b>Design.</b> A {@link dev.faultline.raft.consensus.Protocol} creates a {@link
 * dev.faultline.raft.consensus.Consensus}, the protocol state machine of one node. The host passes
 * it inputs, the current time and a random number, and executes the returned effects in order. Disk
 * writes are asynchronous: {@code Persist} requests a write and {@code Persisted} reports its
 * completion. Until then the protocol withholds everything that depends on the write.
 *
 * <p>All protocols use the same kind of log. Overwriting an entry replaces it and all later
 * entries, as in Raft, and as Paxos can when a new leader takes over the tail of a log (Howard and
 * Mortier, "Paxos vs Raft: Have we reached consensus on distributed consensus?"). Messages and all
 * other durable state are specific to each protocol.
 *
 * <p>The log grows without bound unless a prefix of it is replaced by a snapshot. A protocol
 * supports this compaction by producing snapshots ({@link
 * dev.faultline.raft.consensus.Consensus#snapshot}) and by installing one in place of its log. The
 * server decides when snapshots are taken, stored and sent. Snapshot support is optional.
 *
 * <p><b>Example.</b> In a single-node protocol, {@code Propose(1, cmd)} produces {@code Persist(1,
 * #1)}, and {@code Persisted(1)} produces {@code Apply(#1)}. The test class {@code FixedLeader} is
 * a one-page protocol with followers.
 *
 * <p>Tested by {@code SteppedClusterTest} and {@code MemberChangeTest}.
 */
@NullMarked
package dev.faultline.raft.consensus;

import org.jspecify.annotations.NullMarked;
