package dev.faultline.harness.simulation.bundled;

import dev.faultline.harness.simulation.bundled.IncarnationObserver.Step;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.multipaxos.MultiPaxosMessage;
import dev.faultline.raft.paxos.PaxosRules.Proposal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects coverage points in one incarnation of a Paxos node: situations that some bug requires,
 * and that not every run produces.
 */
final class PaxosCoveragePoints {

  /** The coverage points. */
  enum Point {
    COMPETING_PREPARES("two proposers asked a node for promises, the second with a higher number"),
    STALE_PREPARE_AFTER_RESTART(
        "a node was asked for a promise that an earlier life had ruled out"),
    PREPARE_REFUSED("a proposer was refused a promise because another one's number was higher"),
    ACCEPT_REFUSED("a proposal came after a higher number was promised"),
    PROPOSER_BEHIND("a proposer had to learn before it got a promise"),
    EARLIER_PROPOSALS_FOUND("a proposer found proposals of an earlier one"),
    EARLIER_PROPOSALS_CONFLICT("a proposer found different proposals for one slot"),
    GAP_FILLED("a proposer filled a gap with nothing"),
    NUMBER_RAISED("the distinguished proposer took a higher number to take others along"),
    PROPOSER_DEPOSED("the distinguished proposer heard of another one"),
    PROPOSER_LOST_QUORUM("the distinguished proposer gave way because no majority answered"),
    READ_AWAITED_EARLIER_ROUNDS("a read waited for rounds that an earlier proposer had begun"),
    CHOSEN_TWICE("a client's proposal was chosen twice"),
    SNAPSHOT_INSTALLED("a node took a snapshot in place of slots that it had missed");

    /** The description shown to users. */
    final String text;

    Point(String text) {
      this.text = text;
    }
  }

  private final Consumer<Point> listener;

  /** The highest proposal number that an earlier incarnation knew. */
  private final long recoveredTerm;

  private MultiPaxosMessage.@Nullable Prepare lastReceivedPrepare;
  private @Nullable NodeId latestProposer;

  /**
   * The accepted proposals, by slot, that acceptors have reported in response to this node's latest
   * prepare request.
   */
  private final Map<Long, Proposal<Entry>> reportedProposals = new HashMap<>();

  private long lastSentPrepareNumber;

  PaxosCoveragePoints(long recoveredTerm, Consumer<Point> listener) {
    this.recoveredTerm = recoveredTerm;
    this.listener = listener;
  }

  /** Observes the inputs of the node's next step. */
  void beforeStep(List<Input> inputs, ConsensusStatus status) {
    for (Input input : inputs) {
      if (input instanceof Input.Receive(NodeId from, Message message)) {
        onReceive(from, (MultiPaxosMessage) message, status);
      }
    }
  }

  /** Observes a completed step. */
  void afterStep(Step step) {
    onStatusChange(step.before(), step.after());
    step.effects().forEach(effect -> onEffect(effect, step.after().commitIndex()));
  }

  private void reportIf(Point point, boolean condition) {
    if (condition) {
      listener.accept(point);
    }
  }

  private void onReceive(NodeId from, MultiPaxosMessage message, ConsensusStatus status) {
    switch (message) {
      case MultiPaxosMessage.Prepare prepare -> {
        reportIf(
            Point.COMPETING_PREPARES,
            lastReceivedPrepare != null
                && !from.equals(latestProposer)
                && prepare.number() > lastReceivedPrepare.number());
        reportIf(Point.STALE_PREPARE_AFTER_RESTART, prepare.number() < recoveredTerm);
        lastReceivedPrepare = prepare;
        latestProposer = from;
      }
      case MultiPaxosMessage.Promise promise ->
          promise.accepted().forEach(this::onReportedProposal);
      case MultiPaxosMessage.Learnt learnt ->
          reportIf(
              Point.PROPOSER_BEHIND, status.role() == Role.CANDIDATE && !learnt.chosen().isEmpty());
      default -> {}
    }
  }

  private void onReportedProposal(Proposal<Entry> proposal) {
    reportIf(Point.EARLIER_PROPOSALS_FOUND, true);
    Proposal<Entry> other = reportedProposals.put(proposal.value().index(), proposal);
    reportIf(
        Point.EARLIER_PROPOSALS_CONFLICT,
        other != null && other.value().term() != proposal.value().term());
  }

  private void onStatusChange(ConsensusStatus before, ConsensusStatus status) {
    if (before.role() == Role.LEADER && status.role() != Role.LEADER) {
      reportIf(Point.NUMBER_RAISED, status.role() == Role.CANDIDATE);
      reportIf(
          Point.PROPOSER_DEPOSED, status.term() > before.term() && status.role() == Role.FOLLOWER);
      reportIf(Point.PROPOSER_LOST_QUORUM, status.term() == before.term());
    }
  }

  private void onEffect(Effect effect, long commitIndex) {
    switch (effect) {
      case Effect.Send(var _, Message message) -> onSend((MultiPaxosMessage) message, commitIndex);
      case Effect.Apply(var _, boolean duplicate) -> reportIf(Point.CHOSEN_TWICE, duplicate);
      case Effect.Persist persist -> reportIf(Point.SNAPSHOT_INSTALLED, persist.snapshot() != null);
      default -> {}
    }
  }

  private void onSend(MultiPaxosMessage message, long commitIndex) {
    switch (message) {
      case MultiPaxosMessage.Prepare prepare when prepare.number() != lastSentPrepareNumber -> {
        lastSentPrepareNumber = prepare.number();
        reportedProposals.clear();
      }
      case MultiPaxosMessage.Refused refused ->
          reportIf(
              lastReceivedPrepare != null && lastReceivedPrepare.number() == refused.number()
                  ? Point.PREPARE_REFUSED
                  : Point.ACCEPT_REFUSED,
              true);
      case MultiPaxosMessage.Accept accept ->
          reportIf(
              Point.GAP_FILLED,
              accept.entries().stream()
                  .anyMatch(entry ->
                      entry.payload() instanceof Payload.NoOp
                          && entry.index() > 1 // The first no-op only opens a new cluster's log.
                          && entry.term() == accept.number()));
      case MultiPaxosMessage.ReadResponse response ->
          reportIf(Point.READ_AWAITED_EARLIER_ROUNDS, response.slot() > commitIndex);
      default -> {}
    }
  }
}
