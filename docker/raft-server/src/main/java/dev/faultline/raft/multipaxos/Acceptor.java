package dev.faultline.raft.multipaxos;

import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.paxos.PaxosRules.Proposal;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The acceptor and learner roles of a node. Promises and accepted proposals are durable before they
 * are reported.
 *
 * <p>This is a single-decree acceptor for every slot. All slots share one promised number, so one
 * response makes a promise for all of them, including slots not yet in use (Paxos Made Simple,
 * section 3).
 *
 * <p>The leader is the distinguished learner: it counts acceptances, and each of its requests
 * states up to which slot it has learned. That usually suffices, because a value that this node
 * accepted under the same proposal number is the chosen one. The node requests any other values
 * explicitly.
 */
final class Acceptor {

  private final PaxosNode node;

  /** The promised proposal number. Proposals with a lower number are rejected. */
  private long promised;

  /** The last accepted proposal for each slot beyond the durable log. */
  private final NavigableMap<Long, Proposal<Entry>> accepted = new TreeMap<>();

  /**
   * The proposal number of the last heartbeat that was answered. The next field holds its round.
   */
  private long lastHeartbeatNumber;

  private long lastHeartbeatRound;

  private long catchUpRequestedNanos;
  private boolean catchUpRequested;
  private long highestChosenSlot;

  Acceptor(PaxosNode node, PaxosState durable) {
    this.node = node;
    promised = node.policy.recoveredPromise(durable.promised());
    durable.accepted().forEach(proposal -> accepted.put(proposal.value().index(), proposal));
    discardUpTo(node.chosen.lastIndex());
  }

  long lastSlot() {
    return accepted.isEmpty() ? 0 : accepted.lastKey();
  }

  void discardUpTo(long slot) {
    accepted.headMap(slot, true).clear();
  }

  private List<Proposal<Entry>> acceptedFrom(long slot) {
    return List.copyOf(accepted.tailMap(slot, true).values());
  }

  /** Returns the state that must be durable before this node reports a promise or an acceptance. */
  PaxosState state() {
    return new PaxosState(node.term(), promised, acceptedFrom(node.disk.durableSlot() + 1));
  }

  /** Promises {@code number} if the policy allows it, and returns whether it does. */
  boolean promise(long number) {
    boolean promises = node.policy.promises(number, promised);
    if (promises && number != promised) {
      promised = number;
      node.disk.stateChanged();
    }
    return promises;
  }

  /**
   * Handles a prepare request (phase 1b). If this node has learned more than the proposer, it first
   * sends the missing entries and promises only when asked again. A promise therefore covers only
   * slots that this node considers undecided, and values that it knows to be chosen are not
   * proposed again.
   */
  void onPrepare(NodeId from, MultiPaxosMessage.Prepare request) {
    if (node.isBlockedByLease(from)) {
      return;
    }
    long number = request.number();
    if (request.firstSlot() <= node.chosen.lastIndex()) {
      sendChosen(from, request.firstSlot());
    } else if (promise(number)) {
      node.observeNumber(number);
      if (!from.equals(node.self())) {
        node.awaitProposer(from);
      }
      node.disk.sendWhenDurable(
          from, new MultiPaxosMessage.Promise(number, acceptedFrom(request.firstSlot())));
    } else {
      node.send(from, new MultiPaxosMessage.Refused(number, promised));
    }
  }

  /** Handles an accept request (phase 2b) or a heartbeat. */
  void onAccept(NodeId from, MultiPaxosMessage.Accept request) {
    long number = request.number();
    if (!node.policy.accepts(number, promised)) {
      node.send(from, new MultiPaxosMessage.Refused(number, promised));
      return;
    }
    node.observeNumber(number);
    if (!from.equals(node.self())) {
      node.follow(from);
    }
    if (!request.entries().isEmpty()) {
      accept(from, request);
    } else if (number != lastHeartbeatNumber || request.round() > lastHeartbeatRound) {
      // A heartbeat response states only that no higher number has been promised so far, so it
      // needs no disk write.
      node.send(from, new MultiPaxosMessage.Accepted(number, List.of(), request.round()));
      lastHeartbeatNumber = number;
      lastHeartbeatRound = request.round();
    }
    learn(from, request);
  }

  private void accept(NodeId from, MultiPaxosMessage.Accept request) {
    List<Long> slots = new ArrayList<>(request.entries().size());
    for (Entry entry : request.entries()) {
      if (entry.index() > node.chosen.lastIndex()) {
        promised = Math.max(promised, request.number());
        accepted.put(entry.index(), new Proposal<>(request.number(), entry));
        node.disk.stateChanged();
      }
      slots.add(entry.index());
    }
    node.disk.sendWhenDurable(
        from, new MultiPaxosMessage.Accepted(request.number(), slots, request.round()));
  }

  // ---- learning

  /**
   * Learns the slots that the request reports as chosen, and requests any values this node lacks.
   */
  private void learn(NodeId from, MultiPaxosMessage.Accept request) {
    highestChosenSlot = Math.max(highestChosenSlot, request.learnt());
    while (node.chosen.lastIndex() < request.learnt()) {
      Proposal<Entry> next = accepted.get(node.chosen.lastIndex() + 1);
      if (next == null || next.number() != request.number()) {
        requestCatchUp(from);
        return;
      }
      node.chosen.learn(next.value());
    }
  }

  private void requestCatchUp(NodeId source) {
    boolean overdue =
        node.nowNanos() - catchUpRequestedNanos >= node.config().heartbeat().toNanos();
    if (!catchUpRequested || overdue) {
      catchUpRequested = true;
      catchUpRequestedNanos = node.nowNanos();
      node.send(
          source, new MultiPaxosMessage.LearnRequest(node.term(), node.chosen.lastIndex() + 1));
    }
  }

  void onLearnt(NodeId from, MultiPaxosMessage.Learnt learnt) {
    learnt.chosen().forEach(node.chosen::learn);
    catchUpRequested = false;
    if (node.chosen.lastIndex() < highestChosenSlot && !from.equals(node.self())) {
      requestCatchUp(from);
    }
  }

  /**
   * Sends {@code learner} the chosen entries from {@code slot} onward, if there are any, or a
   * snapshot if they have been compacted. If the learner is this node, it learned them while its
   * request was waiting for the disk, so it is sent an empty message that prompts it to ask again.
   */
  void sendChosen(NodeId learner, long slot) {
    if (slot > node.chosen.lastIndex()) {
      return;
    }
    if (learner.equals(node.self())) {
      node.send(learner, new MultiPaxosMessage.Learnt(node.term(), List.of()));
    } else if (node.chosen.has(slot)) {
      List<Entry> batch = node.chosen.batch(slot, node.config().maxBatchBytes());
      node.send(learner, new MultiPaxosMessage.Learnt(node.term(), batch));
    } else {
      node.emit(new Effect.SendSnapshot(learner));
    }
  }
}
