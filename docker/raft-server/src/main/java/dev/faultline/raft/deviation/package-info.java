/**
 * Deviations: known bugs of real systems that can be injected into the server at start-up.
 *
 * <p><b>Problem.</b> A test that finds no violation is meaningful only if it could have found one.
 * Running it against a server with a known bug shows whether it can.
 *
 * <p><b>Design.</b> A deviation disables one {@link dev.faultline.raft.consensus.Rule} or, for bugs
 * specific to Paxos, overrides one method of {@link dev.faultline.raft.multipaxos.PaxosPolicy}. The
 * server's code therefore names the rule behind each decision, and never mentions a bug. {@link
 * dev.faultline.raft.deviation.RaftDeviation} and {@link
 * dev.faultline.raft.deviation.PaxosDeviation} list the deviations with the public reports on which
 * they are modelled. Each has a witness test: a scripted scenario that is safe with all rules, and
 * shows a violation without this one. Deviations that {@linkplain
 * dev.faultline.raft.deviation.Deviation#needsThreads need threads} break a rule of {@code
 * DiskWriter} or of the transport, which are not used when only the consensus core is simulated.
 *
 * <p>Harmless mutations are not included. For example, a leader that lowers a follower's match
 * index when responses are reordered merely resends some entries.
 *
 * <p><b>Example.</b> With {@code forget-vote}, n2 votes for n1 in term 5, restarts, and votes for
 * n3 in term 5. Both become leader of term 5, and the writes that one of them acknowledged are
 * lost.
 *
 * <p>Tested by {@code WitnessTest} and {@code PaxosWitnessTest}.
 */
@NullMarked
package dev.faultline.raft.deviation;

import org.jspecify.annotations.NullMarked;
