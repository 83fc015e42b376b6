package dev.faultline.raft.consensus;

import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;

/**
 * An entry of the replicated log, with the term of the leader that created it. Indexes start at 1.
 */
public record Entry(long index, long term, Payload payload) {

  public sealed interface Payload {

    /** The empty entry that a new leader appends at the start of its term. */
    record NoOp() implements Payload {}

    /** A command for the state machine. The array is not copied and must not be modified. */
    @SuppressWarnings("ArrayRecordComponent") // Opaque bytes, never compared.
    record Command(ProposalId id, byte[] command) implements Payload {}
  }

  /**
   * Uniquely identifies a proposal, so that it is applied at most once however often it is
   * retransmitted (Raft thesis, section 6.3).
   *
   * @param incarnation the incarnation (start count) of the proposing node
   * @param sequence the number of the proposal within that incarnation, starting at 1
   * @param firstPending the lowest sequence number that the proposing node was still waiting for;
   *     all lower ones have received their final answer
   */
  public record ProposalId(NodeId origin, long incarnation, long sequence, long firstPending) {}
}
