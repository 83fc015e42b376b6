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
  private record Open(Entry entry, Set<NodeId> acceptors) {}

  private record Contact(long nanos, long round) {}

  private final PaxosNode node;
  private final ChosenLog chosen;
  private final long number;

  /** The last slot in which an earlier proposer may have had a value chosen. */
  private final long recoveredSlot;

  private final NavigableMap<Long, Open> open = new TreeMap<>();
  private final Map<NodeId, Contact> contacts = new TreeMap<>();
  private final ReadRounds reads = new ReadRounds();
  private long heartbeatNanos;
  private long lastHeartbeatNanos;
  private int unansweredHeartbeats;

  /** The time at which an acceptor first reported a promise to a higher proposal number. */
  private long outbidNanos = Long.MAX_VALUE;

  private long lastSlot;
  private long sentSlot;
  private long announcedSlot;
  private long openBytes;

  /**
   * The last slot sent before the previous heartbeat. Undecided slots up to it are retransmitted.
   */
  private long repeatableSlot;

  Leadership(PaxosNode node, PreparePhase prepared) {
    this.node = node;
    chosen = node.chosen;
    number = prepared.number;
    lastSlot = chosen.lastIndex();
    sentSlot = lastSlot;
    for (NodeId acceptor : node.configuration().voters()) {
      contacts.put(acceptor, new Contact(node.nowNanos(), 0));
    }
    prepared.unfinished(lastSlot + 1).forEach(this::add);
    if (lastSlot == 0) {
      // Propose a no-op, so that all nodes see the cluster commit before any client request.
      add(new Entry(1, number, new Payload.NoOp()));
    }
    recoveredSlot = lastSlot;
  }

  private void add(Entry entry) {
    lastSlot = entry.index();
    open.put(lastSlot, new Open(entry, new TreeSet<>()));
  }

  boolean hasProposed(long slot, long term) {
    Open found = open.get(slot);
    return found != null && found.entry().term() == term;
  }

  void take(NodeId from, MultiPaxosMessage.ToProposer message) {
    switch (message) {
      case MultiPaxosMessage.Accepted answer -> accepted(from, answer);
      case MultiPaxosMessage.ForwardProposal(var unused, var command) -> propose(command);
      case MultiPaxosMessage.ReadRequest(var unused, long token) -> reads.add(from, token);
    }
  }

  long propose(Payload.Command command) {
    Entry entry = new Entry(lastSlot + 1, number, command);
    add(entry);
    node.emit(new Effect.Appended(entry));
    return entry.index();
  }

  private void accepted(NodeId from, MultiPaxosMessage.Accepted answer) {
    if (answer.number() != number) {
      return;
    }
    contacts.merge(
        from,
        new Contact(node.nowNanos(), answer.round()),
        (before, now) -> new Contact(now.nanos(), Math.max(before.round(), now.round())));
    for (long slot : answer.slots()) {
      Open found = open.get(slot);
      if (found != null && isChosen(found, from)) {
        chosen.learn(found.entry());
        close(slot);
      }
    }
  }

  private boolean isChosen(Open proposal, NodeId acceptor) {
    proposal.acceptors().add(acceptor);
    return proposal.acceptors().size() >= node.configuration().quorum();
  }

  private void close(long slot) {
    Open closed = open.remove(slot);
    if (closed != null && slot <= sentSlot) {
      openBytes -= EntryCodec.sizeBytes(closed.entry());
    }
  }

  void finishStep() {
    while (!open.isEmpty() && open.firstKey() <= chosen.lastIndex()) {
      close(open.firstKey());
    }
    lastSlot = Math.max(lastSlot, chosen.lastIndex());
    sentSlot = Math.max(sentSlot, chosen.lastIndex());
    List<Entry> batch = nextBatch();
    if (!batch.isEmpty()) {
      sendAccept(batch);
    }
    reads.confirmUpTo(
        reachedByMajority(Contact::round),
        (origin, token, slot) ->
            node.send(origin, new MultiPaxosMessage.ReadResponse(node.term(), token, slot)));
    if (reads.wantsRound()) {
      beginRound();
      sendAccept(List.of());
    }
    if (chosen.lastIndex() > announcedSlot) {
      sendAccept(List.of());
    }
  }

  private List<Entry> nextBatch() {
    List<Entry> batch = new ArrayList<>();
    while (sentSlot < lastSlot && sentSlot < chosen.lastIndex() + node.config().maxInflight()) {
      Open next = open.get(sentSlot + 1);
      int sizeBytes = next == null ? 0 : EntryCodec.sizeBytes(next.entry());
      if (openBytes > 0 && openBytes + sizeBytes > node.config().maxBatchBytes()) {
        break;
      }
      sentSlot++;
      openBytes += sizeBytes;
      if (next != null) {
        batch.add(next.entry());
      }
    }
    return batch;
  }

  private void sendAccept(List<Entry> entries) {
    announcedSlot = chosen.lastIndex();
    var request = new MultiPaxosMessage.Accept(number, entries, announcedSlot, reads.round());
    node.configuration().voters().forEach(acceptor -> node.send(acceptor, request));
  }

  /**
   * Starts a heartbeat round, which checks that no higher number was promised. Queued reads wait
   * for it.
   */
  private void beginRound() {
    reads.begin(node.policy.readSlot(chosen.lastIndex(), recoveredSlot), true);
  }

  void sendHeartbeats() {
    unansweredHeartbeats =
        majorityHeardNanos() >= lastHeartbeatNanos ? 0 : unansweredHeartbeats + 1;
    lastHeartbeatNanos = node.nowNanos();
    heartbeatNanos = lastHeartbeatNanos + node.config().heartbeat().toNanos();
    beginRound();
    sendAccept(List.of());
    List<Entry> unanswered =
        open.headMap(repeatableSlot, true).values().stream().map(Open::entry).toList();
    repeatableSlot = sentSlot;
    if (!unanswered.isEmpty()) {
      sendAccept(unanswered);
    }
  }

  long heartbeatNanos() {
    return heartbeatNanos;
  }

  /**
   * Sends a heartbeat, or steps down if a majority has stopped responding. If a minority has
   * promised a higher number, for example to a partitioned node, the leader reruns phase 1 with a
   * still higher one to win it back.
   */
  void tick() {
    if (isUnheard()) {
      node.follow(null);
    } else if (majorityHeardNanos() > outbidNanos) {
      node.prepare();
    } else {
      sendHeartbeats();
    }
  }

  /**
   * Returns whether the leader's lease has expired. It counts unanswered heartbeats rather than
   * elapsed time, because clocks may jump.
   */
  private boolean isUnheard() {
    Duration silence = node.config().heartbeat().multipliedBy(unansweredHeartbeats);
    return silence.compareTo(node.config().electionTimeout()) >= 0;
  }

  /**
   * Records a rejection. If the proposer of the higher number has become leader, this node hears
   * from it within one heartbeat interval.
   */
  void refused(long promised) {
    if (number < promised) {
      outbidNanos = Math.min(outbidNanos, node.nowNanos());
    }
  }

  private long majorityHeardNanos() {
    return reachedByMajority(Contact::nanos);
  }

  private long reachedByMajority(ToLongFunction<Contact> value) {
    long[] values = contacts.values().stream().mapToLong(value).toArray();
    Arrays.sort(values);
    return values[values.length - node.configuration().quorum()];
  }
}
