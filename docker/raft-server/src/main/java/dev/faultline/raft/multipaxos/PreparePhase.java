package dev.faultline.raft.multipaxos;

import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.paxos.PaxosRules.Proposal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Phase 1 of Paxos: collects promises for one proposal number from all acceptors. */
final class PreparePhase {

  final long proposalNumber;
  private final PaxosNode node;
  private final Map<NodeId, List<Proposal<Entry>>> promises = new TreeMap<>();
  private long nextRetransmitNanos;

  PreparePhase(PaxosNode node, long proposalNumber) {
    this.node = node;
    this.proposalNumber = proposalNumber;
  }

  long nextRetransmitNanos() {
    return nextRetransmitNanos;
  }

  void sendPrepare() {
    nextRetransmitNanos = node.nowNanos() + node.config().heartbeat().toNanos();
    node.configuration().voters().forEach(this::sendPrepare);
  }

  void sendPrepare(NodeId acceptor) {
    if (!promises.containsKey(acceptor)) {
      node.disk.sendWhenDurable(
          acceptor, new MultiPaxosMessage.Prepare(proposalNumber, node.chosen.lastIndex() + 1));
    }
  }

  /** Records a promise, and returns whether a majority has now promised. */
  boolean recordPromise(NodeId from, MultiPaxosMessage.Promise promise) {
    if (promise.number() == proposalNumber) {
      promises.put(from, promise.accepted());
    }
    return promises.size() >= node.configuration().quorum();
  }

  /**
   * Returns the entries that must be proposed from {@code firstSlot} onward before any new command.
   * Each slot gets the value of the highest-numbered proposal that the promises reported. A gap
   * before the last such slot is filled with a no-op, so that later slots do not wait forever
   * (Paxos Made Simple, section 3).
   */
  List<Entry> entriesToRepropose(long firstSlot) {
    NavigableMap<Long, List<Proposal<Entry>>> bySlot = new TreeMap<>();
    for (List<Proposal<Entry>> accepted : promises.values()) {
      for (Proposal<Entry> each : accepted) {
        bySlot.computeIfAbsent(each.value().index(), _ -> new ArrayList<>()).add(each);
      }
    }
    long lastSlot = bySlot.isEmpty() ? 0 : bySlot.lastKey();
    List<Entry> entries = new ArrayList<>();
    for (long slot = firstSlot; slot <= lastSlot; slot++) {
      Entry noOp = new Entry(slot, proposalNumber, new Payload.NoOp());
      entries.add(node.policy.valueToPropose(bySlot.getOrDefault(slot, List.of()), noOp));
    }
    return entries;
  }
}
