/**
 * Single-decree Paxos: how nodes agree on one value without a leader, even though messages may be
 * lost, duplicated or delayed, and nodes may crash and restart.
 *
 * <p><b>Problem.</b> Several nodes each propose a value, and one is to be <em>chosen</em>. Only a
 * proposed value may be chosen, at most one value is chosen, and the choice is final. A majority
 * vote is the obvious approach, because any two majorities share a node. But three nodes may vote
 * for three different values, and a voter may crash before anyone learns of its vote. Several
 * rounds of voting are therefore needed, and a later round must not undo what an earlier one may
 * have decided.
 *
 * <p><b>Roles.</b> A <em>proposer</em> tries to get its value chosen. <em>Acceptors</em> vote, and
 * persist their responses across restarts. A <em>learner</em> finds out which value was chosen. The
 * test class {@code Participant} is a node that plays all three roles, each in a small class.
 *
 * <p><b>Phase 1: prepare.</b> A proposer picks an unused proposal number that is higher than any it
 * has seen, and sends {@code Prepare(n)} to all acceptors. An acceptor that has not promised a
 * higher number responds with {@code Promise(n, accepted)}. It thereby promises to accept no
 * proposal numbered below {@code n}, and reports the last proposal that it accepted, if any.
 *
 * <p><b>Phase 2: accept.</b> With promises from a majority, the proposer may propose, but its value
 * is constrained. If any promise reported an accepted proposal, it must use the value of the one
 * with the <em>highest number</em>. Only otherwise may it use its own. It sends {@code Accept(n,
 * value)}. An acceptor that has not promised a higher number in the meantime accepts, and sends
 * {@code Accepted(n, value)} to every learner. The value is chosen as soon as a majority has
 * accepted it <em>under the same number</em>, whether or not any node knows that.
 *
 * <p><b>Why only one value is chosen.</b> Suppose that {@code v} was chosen under {@code n}, and
 * consider the proposal with the next higher number. Its proposer had promises from a majority,
 * which shares an acceptor with the majority that accepted {@code v}. That acceptor accepted before
 * it promised, because afterward it would have rejected {@code n}. It therefore reported {@code v},
 * no acceptor could report a higher-numbered proposal, and {@code v} was proposed again. By
 * induction, the same holds for every higher number.
 *
 * <p>The argument depends on five rules, each of which is a method of {@link
 * dev.faultline.raft.paxos.PaxosRules}. Violating any of them eventually lets two values be chosen.
 *
 * <p><b>Example.</b> In a three-node cluster, {@code n1} proposes <em>tea</em> and {@code n3} wants
 * <em>coffee</em>. {@code n1} crashes partway through, and {@code n3} completes its proposal:
 *
 * <pre>
 *   n1  Prepare(3)           ->  n1, n2:  Promise(3, nothing accepted)      majority: any value
 *   n1  Accept(3, tea)       ->  n2:      Accepted(3, tea)                  ... and n1 crashes
 *   n3  Prepare(5)           ->  n2:      Promise(5, accepted 3: tea)
 *                                n3:      Promise(5, nothing accepted)      majority: must be tea
 *   n3  Accept(5, tea)       ->  n2, n3:  Accepted(5, tea)                  tea is chosen
 *   n1  restarts having promised only 3, so it also accepts 5 and learns that tea is chosen
 * </pre>
 *
 * <p>Termination is not guaranteed, because two proposers may preempt each other forever. That
 * affects liveness but never safety, so any clock and any source of randomness suffices for
 * backoff. {@code dev.faultline.raft.multipaxos} builds a log from many such instances, with a
 * distinguished proposer.
 *
 * <p>Source: Lamport, <em>Paxos Made Simple</em> (2001), section 2. Its requirements (P1a, P2c) are
 * cited where they are implemented.
 *
 * <p>Tested by {@code OneValueTest}.
 */
@NullMarked
package dev.faultline.raft.paxos;

import org.jspecify.annotations.NullMarked;
