package dev.faultline.harness.simulation.bundled;

import dev.faultline.harness.simulation.bundled.WatchedIncarnation.Step;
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
    PROMISE_WANTED_BY_TWO(
        "two proposers asked a node for promises, the second with a higher number"),
    PROMISE_WANTED_AFTER_RESTART(
        "a node was asked for a promise that an earlier life had ruled out"),
    PREPARE_REFUSED("a proposer was refused a promise because another one's number was higher"),
    ACCEPT_REFUSED("a proposal came after a higher number was promised"),
    PROPOSER_BEHIND("a proposer had to learn before it got a promise"),
    UNFINISHED_FOUND("a proposer found proposals of an earlier one"),
    UNFINISHED_DIFFER("a proposer found different proposals for one slot"),
    GAP_FILLED("a proposer filled a gap with nothing"),
    NUMBER_RAISED("the distinguished proposer took a higher number to take others along"),
    PROPOSER_DEPOSED("the distinguished proposer heard of another one"),
    PROPOSER_ALONE("the distinguished proposer gave way because no majority answered"),
    READ_OF_UNFINISHED("a read waited for rounds that an earlier proposer had begun"),
    CHOSEN_TWICE("a client's proposal was chosen twice"),
    SNAPSHOT_TAKEN("a node took a snapshot in place of slots that it had missed");

    /** The description shown to users. */
    final String text;

    Point(String text) {
      this.text = text;
    }
  }

  private final Consumer<Point> reached;

  /** The highest proposal number that an earlier incarnation knew. */
  private final long firstTerm;

  private MultiPaxosMessage.@Nullable Prepare latestPrepare;
  private @Nullable NodeId latestProposer;

  /**
   * The accepted proposals, by slot, that acceptors have reported in response to this node's latest
   * prepare request.
   */
  private final Map<Long, Proposal<Entry>> found = new HashMap<>();

  private long preparedNumber;

  PaxosCoveragePoints(long firstTerm, Consumer<Point> reached) {
    this.firstTerm = firstTerm;
    this.reached = reached;
  }

  /** Observes the inputs of the node's next step. */
  void takes(List<Input> inputs, ConsensusStatus status) {
    for (Input input : inputs) {
      if (input instanceof Input.Receive(NodeId from, Message message)) {
        heard(from, (MultiPaxosMessage) message, status);
      }
    }
  }

  /** Observes a completed step. */
  void stepped(Step step) {
    changed(step.before(), step.after());
    step.effects().forEach(effect -> done(effect, step.after().commitIndex()));
  }

  private void report(Point point, boolean holds) {
    if (holds) {
      reached.accept(point);
    }
  }

  private void heard(NodeId from, MultiPaxosMessage message, ConsensusStatus status) {
    switch (message) {
      case MultiPaxosMessage.Prepare prepare -> {
        report(
            Point.PROMISE_WANTED_BY_TWO,
            latestPrepare != null
                && !from.equals(latestProposer)
                && prepare.number() > latestPrepare.number());
        report(Point.PROMISE_WANTED_AFTER_RESTART, prepare.number() < firstTerm);
        latestPrepare = prepare;
        latestProposer = from;
      }
      case MultiPaxosMessage.Promise promise -> promise.accepted().forEach(this::found);
      case MultiPaxosMessage.Learnt learnt ->
          report(
              Point.PROPOSER_BEHIND, status.role() == Role.CANDIDATE && !learnt.chosen().isEmpty());
      default -> {}
    }
  }

  private void found(Proposal<Entry> proposal) {
    report(Point.UNFINISHED_FOUND, true);
    Proposal<Entry> other = found.put(proposal.value().index(), proposal);
    report(
        Point.UNFINISHED_DIFFER, other != null && other.value().term() != proposal.value().term());
  }

  private void changed(ConsensusStatus before, ConsensusStatus status) {
    if (before.role() == Role.LEADER && status.role() != Role.LEADER) {
      report(Point.NUMBER_RAISED, status.role() == Role.CANDIDATE);
      report(
          Point.PROPOSER_DEPOSED, status.term() > before.term() && status.role() == Role.FOLLOWER);
      report(Point.PROPOSER_ALONE, status.term() == before.term());
    }
  }

  private void done(Effect effect, long commitIndex) {
    switch (effect) {
      case Effect.Send(var unused, Message message) ->
          sent((MultiPaxosMessage) message, commitIndex);
      case Effect.Apply(var unused, boolean duplicate) -> report(Point.CHOSEN_TWICE, duplicate);
      case Effect.Persist persist -> report(Point.SNAPSHOT_TAKEN, persist.snapshot() != null);
      default -> {}
    }
  }

  private void sent(MultiPaxosMessage message, long commitIndex) {
    switch (message) {
      case MultiPaxosMessage.Prepare prepare when prepare.number() != preparedNumber -> {
        preparedNumber = prepare.number();
        found.clear();
      }
      case MultiPaxosMessage.Refused refused ->
          report(
              latestPrepare != null && latestPrepare.number() == refused.number()
                  ? Point.PREPARE_REFUSED
                  : Point.ACCEPT_REFUSED,
              true);
      case MultiPaxosMessage.Accept accept ->
          report(
              Point.GAP_FILLED,
              accept.entries().stream()
                  .anyMatch(entry ->
                      entry.payload() instanceof Payload.NoOp
                          && entry.index() > 1 // The first no-op only opens a new cluster's log.
                          && entry.term() == accept.number()));
      case MultiPaxosMessage.ReadResponse response ->
          report(Point.READ_OF_UNFINISHED, response.slot() > commitIndex);
      default -> {}
    }
  }
}
