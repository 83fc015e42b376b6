package dev.faultline.raft.requests;

import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.requests.Participant.LeaderRoute;

/**
 * Tracks the proposals of this node's clients until they are applied locally or abandoned.
 *
 * <p>A proposal may reach several leaders. Its copies share one ID, and {@link SessionTable}
 * ensures that at most one is applied. A proposal that was never appended or sent fails definitely.
 * The outcome of any other abandoned proposal is unknown.
 */
public final class ProposalTable extends RequestTable<ProposalTable.Proposal> {

  static final class Proposal {
    private final long sequence;
    private final byte[] command;

    /** Whether the proposal has ever been appended to the log or sent to another node. */
    private boolean sentOrAppended;

    /** The index at which this node appended the proposal as leader, or 0. */
    private long loggedIndex;

    private long loggedTerm;

    Proposal(long sequence, byte[] command) {
      this.sequence = sequence;
      this.command = command;
    }
  }

  private final long incarnation;
  private long lastSequence;

  ProposalTable(Participant node, long incarnation) {
    super(node);
    this.incarnation = incarnation;
  }

  public void propose(long sequence, byte[] command) {
    if (sequence <= lastSequence) {
      throw new IllegalArgumentException(
          "proposal " + sequence + " does not follow proposal " + lastSequence);
    }
    lastSequence = sequence;
    add(sequence, new Proposal(sequence, command));
  }

  public void onApplied(ProposalId id) {
    if (id.origin().equals(node.self()) && id.incarnation() == incarnation) {
      remove(id.sequence());
    }
  }

  /**
   * Abandons the proposals that {@code sessions}, taken from an installed snapshot, marks as
   * finished. Their results are unknown to this node.
   */
  public void abandonFinished(SessionTable sessions) {
    removeIf(proposal -> {
      boolean finished = sessions.isFinished(id(proposal, proposal.sequence));
      if (finished) {
        node.emit(new Effect.ProposalDropped(proposal.sequence, false));
      }
      return finished;
    });
  }

  private ProposalId id(Proposal proposal, long firstPending) {
    return new ProposalId(node.self(), incarnation, proposal.sequence, firstPending);
  }

  @Override
  void send(LeaderRoute route, NodeId leader, long number, Proposal proposal) {
    if (leader.equals(node.self()) && isInLog(proposal)) {
      return;
    }
    proposal.sentOrAppended = true;
    ProposalId id = id(proposal, oldestNumber());
    long index = route.propose(leader, new Payload.Command(id, proposal.command));
    if (index != 0) {
      proposal.loggedIndex = index;
      proposal.loggedTerm = node.term();
    }
  }

  private boolean isInLog(Proposal proposal) {
    return proposal.loggedIndex != 0 && node.hasEntry(proposal.loggedIndex, proposal.loggedTerm);
  }

  /**
   * Reports the proposals that this node appended as leader as definitely failed. Only an injected
   * bug does this, because the next leader may still commit them.
   */
  public void failLogged() {
    removeIf(proposal -> {
      boolean logged = isInLog(proposal);
      if (logged) {
        node.emit(new Effect.ProposalDropped(proposal.sequence, true));
      }
      return logged;
    });
  }

  @Override
  void abandon(Proposal proposal) {
    node.emit(new Effect.ProposalDropped(proposal.sequence, !proposal.sentOrAppended));
  }
}
