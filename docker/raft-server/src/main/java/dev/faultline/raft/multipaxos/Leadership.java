package dev.faultline.raft.multipaxos;

import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.EntryCodec;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.requests.ReadRounds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/** The state of the leader (distinguished proposer) in phase 2, for one proposal number. */
final class Leadership {

  /** A proposal that is not yet known to be chosen, and the acceptors that have accepted it. */
  private record PendingProposal(Entry entry, Set<NodeId> acceptors) {}

  /** Identifies a client's request in all its retransmissions. */
  private record Request(NodeId origin, long incarnation, long sequence) {
    static Request of(Payload.Command command) {
      return new Request(
          command.id().origin(), command.id().incarnation(), command.id().sequence());
    }
  }

  private record LastResponse(long receivedNanos, long round) {}

  private final PaxosNode node;
  private final ChosenLog chosen;
  private final long proposalNumber;

  /** The last slot in which an earlier proposer may have had a value chosen. */
  private final long recoveredSlot;

  private final NavigableMap<Long, PendingProposal> pending = new TreeMap<>();
  private final Set<Request> pendingRequests = new LinkedHashSet<>();
  private final Map<NodeId, LastResponse> lastResponses = new TreeMap<>();
  private final ReadRounds reads = new ReadRounds();
  private long nextHeartbeatNanos;
  private long lastHeartbeatNanos;
  private int unansweredHeartbeats;

  /** The time at which an acceptor first reported a promise to a higher proposal number. */
  private long preemptedNanos = Long.MAX_VALUE;

  private long lastAssignedSlot;
  private long lastSentSlot;
  private long announcedChosenSlot;
  private long inFlightBytes;

  /**
   * The last slot sent before the previous heartbeat. Undecided slots up to it are retransmitted.
   */
  private long retransmitUpToSlot;

  Leadership(PaxosNode node, PreparePhase prepared) {
    this.node = node;
    chosen = node.chosen;
    proposalNumber = prepared.proposalNumber;
    lastAssignedSlot = chosen.lastIndex();
    lastSentSlot = lastAssignedSlot;
    for (NodeId acceptor : node.configuration().voters()) {
      lastResponses.put(acceptor, new LastResponse(node.nowNanos(), 0));
    }
    prepared.entriesToRepropose(lastAssignedSlot + 1).forEach(this::add);
    if (lastAssignedSlot == 0) {
      // Propose a no-op, so that all nodes see the cluster commit before any client request.
      add(new Entry(1, proposalNumber, new Payload.NoOp()));
    }
    recoveredSlot = lastAssignedSlot;
  }

  private void add(Entry entry) {
    lastAssignedSlot = entry.index();
    pending.put(lastAssignedSlot, new PendingProposal(entry, new TreeSet<>()));
  }

  boolean hasProposed(long slot, long term) {
    PendingProposal found = pending.get(slot);
    return found != null && found.entry().term() == term;
  }

  void handle(NodeId from, MultiPaxosMessage.ToProposer message) {
    switch (message) {
      case MultiPaxosMessage.Accepted response -> onAccepted(from, response);
      case MultiPaxosMessage.ForwardProposal(var _, var command) -> {
        // A duplicate would delay other proposals, and so cause more retransmissions.
        if (!pendingRequests.contains(Request.of(command))) {
          propose(command);
        }
      }
      case MultiPaxosMessage.ReadRequest(var _, long token) -> reads.add(from, token);
    }
  }

  /** Assigns the next slot to {@code command}, and returns that slot. */
  long propose(Payload.Command command) {
    Entry entry = new Entry(lastAssignedSlot + 1, proposalNumber, command);
    pendingRequests.add(Request.of(command));
    add(entry);
    node.emit(new Effect.Appended(entry));
    return entry.index();
  }

  private void onAccepted(NodeId from, MultiPaxosMessage.Accepted response) {
    if (response.number() != proposalNumber) {
      return;
    }
    lastResponses.merge(
        from,
        new LastResponse(node.nowNanos(), response.round()),
        (before, now) ->
            new LastResponse(now.receivedNanos(), Math.max(before.round(), now.round())));
    for (long slot : response.slots()) {
      PendingProposal found = pending.get(slot);
      if (found != null && recordAcceptance(found, from)) {
        chosen.learn(found.entry());
        removePending(slot);
      }
    }
  }

  /** Records an acceptance, and returns whether a majority has now accepted the proposal. */
  private boolean recordAcceptance(PendingProposal proposal, NodeId acceptor) {
    proposal.acceptors().add(acceptor);
    return proposal.acceptors().size() >= node.configuration().quorum();
  }

  private void removePending(long slot) {
    PendingProposal removed = pending.remove(slot);
    if (removed != null && removed.entry().payload() instanceof Payload.Command command) {
      pendingRequests.remove(Request.of(command));
    }
    if (removed != null && slot <= lastSentSlot) {
      inFlightBytes -= EntryCodec.sizeBytes(removed.entry());
    }
  }

  /** Sends new proposals, answers confirmed reads and announces newly chosen slots. */
  void finishStep() {
    while (!pending.isEmpty() && pending.firstKey() <= chosen.lastIndex()) {
      removePending(pending.firstKey());
    }
    lastAssignedSlot = Math.max(lastAssignedSlot, chosen.lastIndex());
    lastSentSlot = Math.max(lastSentSlot, chosen.lastIndex());
    List<Entry> batch = nextBatch();
    if (!batch.isEmpty()) {
      sendAccept(batch);
    }
    reads.confirmUpTo(
        reachedByMajority(LastResponse::round),
        (origin, token, slot) ->
            node.send(origin, new MultiPaxosMessage.ReadResponse(node.term(), token, slot)));
    if (reads.needsRound()) {
      beginRound();
      sendAccept(List.of());
    }
    if (chosen.lastIndex() > announcedChosenSlot) {
      sendAccept(List.of());
    }
  }

  private List<Entry> nextBatch() {
    List<Entry> batch = new ArrayList<>();
    while (lastSentSlot < lastAssignedSlot
        && lastSentSlot < chosen.lastIndex() + node.config().maxInflight()) {
      PendingProposal next = pending.get(lastSentSlot + 1);
      int sizeBytes = next == null ? 0 : EntryCodec.sizeBytes(next.entry());
      if (inFlightBytes > 0 && inFlightBytes + sizeBytes > node.config().maxBatchBytes()) {
        break;
      }
      lastSentSlot++;
      inFlightBytes += sizeBytes;
      if (next != null) {
        batch.add(next.entry());
      }
    }
    return batch;
  }

  private void sendAccept(List<Entry> entries) {
    announcedChosenSlot = chosen.lastIndex();
    var request =
        new MultiPaxosMessage.Accept(proposalNumber, entries, announcedChosenSlot, reads.round());
    node.configuration().voters().forEach(acceptor -> node.send(acceptor, request));
  }

  /**
   * Starts a heartbeat round, which checks that no higher number was promised. Queued reads wait
   * for it.
   */
  private void beginRound() {
    reads.beginRound(node.policy.readSlot(chosen.lastIndex(), recoveredSlot), true);
  }

  void sendHeartbeats() {
    unansweredHeartbeats =
        lastQuorumResponseNanos() >= lastHeartbeatNanos ? 0 : unansweredHeartbeats + 1;
    lastHeartbeatNanos = node.nowNanos();
    nextHeartbeatNanos = lastHeartbeatNanos + node.config().heartbeat().toNanos();
    beginRound();
    sendAccept(List.of());
    List<Entry> unanswered =
        pending.headMap(retransmitUpToSlot, true).values().stream()
            .map(PendingProposal::entry)
            .toList();
    retransmitUpToSlot = lastSentSlot;
    if (!unanswered.isEmpty()) {
      sendAccept(unanswered);
    }
  }

  long nextHeartbeatNanos() {
    return nextHeartbeatNanos;
  }

  /**
   * Sends a heartbeat, or steps down if a majority has stopped responding. If a minority has
   * promised a higher number, for example to a partitioned node, the leader reruns phase 1 with a
   * still higher one to win it back.
   */
  void tick() {
    if (isLeaseExpired()) {
      node.follow(null);
    } else if (lastQuorumResponseNanos() > preemptedNanos) {
      node.prepare();
    } else {
      sendHeartbeats();
    }
  }

  /**
   * Returns whether the leader's lease has expired. It counts unanswered heartbeats rather than
   * elapsed time, because clocks may jump.
   */
  private boolean isLeaseExpired() {
    Duration silence = node.config().heartbeat().multipliedBy(unansweredHeartbeats);
    return silence.compareTo(node.config().electionTimeout()) >= 0;
  }

  /**
   * Records a rejection. If the proposer of the higher number has become leader, this node hears
   * from it within one heartbeat interval.
   */
  void onRefused(long promised) {
    if (proposalNumber < promised) {
      preemptedNanos = Math.min(preemptedNanos, node.nowNanos());
    }
  }

  private long lastQuorumResponseNanos() {
    return reachedByMajority(LastResponse::receivedNanos);
  }

  /** Returns the highest value that the last responses of a majority have reached. */
  private long reachedByMajority(ToLongFunction<LastResponse> value) {
    long[] values = lastResponses.values().stream().mapToLong(value).toArray();
    Arrays.sort(values);
    return values[values.length - node.configuration().quorum()];
  }
}
