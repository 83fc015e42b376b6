/**
 * Multi-Paxos as a pure state machine, without I/O, clocks, threads or randomness of its own.
 *
 * <p><b>Problem.</b> {@code dev.faultline.raft.paxos} chooses a single value. A server needs a log
 * of thousands of values per second, and cannot afford two round trips and two disk writes for
 * each. Gaps in the log must be filled, and a client may contact any node.
 *
 * <p><b>Design.</b> Each log slot is decided by its own instance of single-decree Paxos ({@code
 * Acceptor}, {@code Preparation}, {@code Leadership}). Phase 1 does not depend on the value, so one
 * proposer runs it <em>once for all undecided and future slots</em>. It then is the
 * <em>distinguished proposer</em>, or leader. Each command needs only phase 2, which takes one
 * round trip, and many commands are in flight at once.
 *
 * <p>Safety does not depend on there being only one leader. The leader has a lease, in the sense
 * that nodes that hear from it ignore other proposers ({@code PaxosNode}), but the lease only
 * improves performance. If all clocks are wrong, proposers preempt each other, and chosen values
 * stay chosen.
 *
 * <p><b>Differences from Raft.</b> There is no Log Matching property. An acceptor may accept slot 9
 * without having slot 8. Any node may become leader, even one with a short log, because it learns
 * in phase 1 what the others have accepted. It proposes those values again under its own proposal
 * number, and fills the gaps between them with no-ops. The log on disk therefore holds only chosen
 * entries, which are never replaced. Proposals that are accepted but not yet known to be chosen are
 * stored by slot in the node's {@link dev.faultline.raft.multipaxos.PaxosState}.
 *
 * <p><b>Reads</b> write nothing. Each waits for a heartbeat round that began after the client's
 * call, in which the leader asks all acceptors whether they have promised a higher number. If a
 * majority has not, no other proposer can have had a value chosen before the round. Every chosen
 * value is then in a slot that the leader knows of: one that it has learned, or one for which it
 * found proposals in phase 1. The read waits until all these slots are applied on the node that the
 * client contacted ({@code PaxosPolicy.readSlot}).
 *
 * <p>{@link dev.faultline.raft.multipaxos.PaxosPolicy} contains the decisions that injected bugs
 * override.
 *
 * <p><b>Example.</b> The leader n1 has crashed after proposing slots 7, 8 and 9. n2 has accepted 7,
 * and n3 has accepted 7 and 9. Then n2's election timeout expires:
 *
 * <pre>
 *   n2  Tick                     ->  Persist(promised 7)
 *   n2  Persisted                ->  Send(n3: Prepare 7, from slot 7)
 *   n3  Receive(Prepare)         ->  Persist(promised 7)
 *   n3  Persisted                ->  Send(n2: Promise 7, accepted 7 and 9 under 3)
 *   n2  Receive(Promise)         ->  Send(n3: Accept 7, slots 7 and 9 unchanged, 8 a no-op)
 *   n3  Receive(Accept)          ->  Persist(accepted 7, 8, 9 under 7)
 *   n3  Persisted                ->  Send(n2: Accepted 7, slots 7, 8, 9)
 *   n2  Receive(Accepted)        ->  Apply(#7, #8, #9), Send(n3: Accept 7, learnt 9)
 *   n3  Receive(Accept)          ->  Apply(#7, #8, #9)
 * </pre>
 *
 * <p>Sources: Lamport, <em>Paxos Made Simple</em>, section 3; Chandra, Griesemer and Redstone,
 * <em>Paxos Made Live</em> (2007), for the additional requirements of a real server.
 *
 * <p>Tested by {@code MultiPaxosTest} and {@code PaxosWitnessTest}.
 */
@NullMarked
package dev.faultline.raft.multipaxos;

import org.jspecify.annotations.NullMarked;
