/**
 * Raft as a pure state machine, without I/O, clocks, threads or randomness of its own.
 *
 * <p><b>Problem.</b> Bugs in consensus implementations are usually ordering bugs: a vote is sent
 * before it is durable, an acknowledgement is sent for an entry that has been replaced, or the
 * response to an old heartbeat confirms a new read. In a running server such orderings are rare and
 * cannot be reproduced.
 *
 * <p><b>Design.</b> {@code RaftCore} is the state machine of one node. It is the same in a server
 * and in a test that controls the schedule. Until a write completes, the node withholds everything
 * that implies that the write is durable: votes and vote requests ({@code Replica}),
 * acknowledgements ({@code Following}), and the leader's own contribution to a quorum ({@code
 * Leader}). {@code Durability} tracks which entries a completed write still covers.
 *
 * <p>A step processes its inputs in order and then runs one final phase, named <em>conclude</em>.
 * In that phase, proposals and reads are forwarded to the leader, a leader advances its commit
 * index, confirms reads and sends entries, a follower acknowledges, changes are persisted, and
 * committed entries are applied. This batches the work for many inputs, and implements each rule in
 * one place instead of in every message handler that could trigger it.
 *
 * <p>If a follower needs entries that the leader has compacted, the leader requests a snapshot
 * transfer and keeps sending heartbeats. The follower installs the snapshot only if it extends
 * beyond the follower's commit index.
 *
 * <p>Membership is stored in the log. A configuration entry lists all members and takes effect as
 * soon as a node appends it ({@code RaftLog}). If the entry is truncated, the previous
 * configuration applies again. On the leader, {@code Reconfiguration} decides which change may go
 * next.
 *
 * <p>Membership changes one server at a time (Raft thesis, chapter 4), so the old and new
 * majorities overlap. Joint consensus would complicate every election and commit, and needs two log
 * entries per change, although users typically add or remove one node. The cost is that replacing
 * three nodes takes three removals and three additions. The log determines only who is a member.
 * Peer addresses come from each node's arguments, so that a proxy can be placed between any two
 * nodes.
 *
 * <p>A client waits only for a majority. A new entry is therefore sent immediately to the followers
 * whose clients are waiting for it, and to as many others as a majority requires. The remaining
 * followers receive it slightly later, in a batch. The same applies to commit index updates. If the
 * leader and one follower form a majority, the leader reports how much of its log is durable, and
 * the follower itself commits the entries that both have stored. A read at the leader then waits
 * for everything that a follower may have committed in this way.
 *
 * <p><b>Example.</b> A put at follower n2, in a three-node cluster with leader n1:
 *
 * <pre>
 * n2  Propose(7, cmd)          ->  Send(n1, ForwardProposal(cmd n2/1/7))
 * n1  Receive(ForwardProposal) ->  Appended(#12), Send(n2, AppendRequest #12), Persist(40, #12)
 * n2  Receive(AppendRequest)   ->  Persist(31, #12)
 * n1  Persisted(40)            ->  Send(n2, Stored 12)
 * n2  Receive(Stored)          ->  (its own copy is not on disk yet)
 * n2  Persisted(31)            ->  Send(n1, AppendResponse match 12), Apply(#12): the host
 *                                  responds to the client of proposal 7
 * n1  Receive(AppendResponse)  ->  Apply(#12)
 * n1  Tick, 10 ms later        ->  Send(n3, AppendRequest #12 to #19, commit 19)
 * </pre>
 *
 * <p>{@code src/test/resources/transcripts} contains complete message exchanges, from an election
 * to the departure of a node. {@code TranscriptsTest} checks the implementation against them.
 *
 * <p>Tested by {@code ElectionPaperTest}, {@code ReplicationPaperTest}, {@code MembershipTest} and
 * {@code RaftCoreSafetyTest}.
 */
@NullMarked
package dev.faultline.raft.core;

import org.jspecify.annotations.NullMarked;
