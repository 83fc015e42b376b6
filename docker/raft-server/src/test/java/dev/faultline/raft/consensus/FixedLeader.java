package dev.faultline.raft.consensus;

import static dev.faultline.raft.consensus.FixedLeaderProtocol.TERM;

import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.FixedLeaderProtocol.Kind;
import dev.faultline.raft.consensus.FixedLeaderProtocol.Note;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.requests.Participant;
import dev.faultline.raft.requests.Participant.LeaderRoute;
import dev.faultline.raft.requests.ProtocolConfig;
import dev.faultline.raft.requests.SessionTable;
import java.util.ArrayList;
import java.util.List;

/**
 * A node of a protocol that is none of Raft's: the first member decides alone, for ever, and the
 * others fetch from it what is on its disk. It shows what a protocol needs from the seam.
 */
final class FixedLeader extends Participant implements Consensus, LeaderRoute {

  private static final long FETCH_NANOS = 10_000_000;
  private static final int MAX_FETCHED = 1_000;

  private final NodeId leader;
  private final List<Entry> log;
  private final SessionTable sessions = new SessionTable();
  private long fetchNanos;
  private long handedToDisk;
  private long durable;
  private long applied;

  FixedLeader(NodeId self, Configuration members, BootState boot, long nowNanos) {
    super(self, members, ProtocolConfig.defaults(), NodePolicy.SOUND, boot, true);
    beginStep(nowNanos, 0);
    leader = members.voters().first();
    changeRole(isLeader() ? Role.LEADER : Role.FOLLOWER, leader);
    log = new ArrayList<>(boot.log());
    handedToDisk = log.size();
    durable = log.size();
  }

  @Override
  public List<Effect> step(List<Input> inputs, long now, long entropy) {
    beginStep(now, entropy);
    for (Input input : inputs) {
      switch (input) {
        case Input.Tick() -> tick();
        case Input.Receive(NodeId from, Message message) -> receive(from, (Note) message);
        case Input.Propose(long sequence, byte[] command) -> proposals().propose(sequence, command);
        case Input.Read(long token) -> reads().read(token);
        case Input.Persisted(long lastIndex) -> durable = lastIndex;
        case Input.Compact _ -> throw new IllegalStateException("this protocol makes no snapshots");
        case Input.SnapshotReceived _ ->
            throw new IllegalStateException("this protocol makes no snapshots");
        case Input.TransferLeadership _ -> {}
      }
    }
    proposals().sendPending(this);
    reads().sendPending(this);
    if (handedToDisk < log.size()) {
      List<Entry> unwritten = log.subList((int) handedToDisk, log.size());
      handedToDisk = log.size();
      emit(new Effect.Persist(handedToDisk, null, null, unwritten));
    }
    apply();
    return effects();
  }

  private void tick() {
    proposals().tick();
    reads().tick();
    if (!isLeader() && fetchNanos <= nowNanos()) {
      fetchNanos = nowNanos() + FETCH_NANOS;
      send(leader, Kind.FETCH, 0, log.size(), List.of());
    }
  }

  private void receive(NodeId from, Note note) {
    switch (note.kind()) {
      case FETCH -> {
        long end = Math.min(durable, note.index() + MAX_FETCHED);
        if (note.index() < end) {
          send(from, Kind.ENTRIES, 0, 0, List.copyOf(log.subList((int) note.index(), (int) end)));
        }
      }
      case ENTRIES -> {
        for (Entry entry : note.entries()) {
          if (entry.index() == log.size() + 1) {
            log.add(entry);
          }
        }
      }
      case PROPOSAL -> append(note.entries().getFirst().payload());
      case READ -> send(from, Kind.READ_INDEX, note.token(), durable, List.of());
      case READ_INDEX -> reads().onReadIndex(note.token(), note.index());
    }
  }

  private void send(NodeId to, Kind kind, long token, long index, List<Entry> entries) {
    emit(new Effect.Send(to, new Note(kind, token, index, entries)));
  }

  /**
   * Returns how far the log is decided; a follower has nothing that was not on the leader's disk.
   */
  private long decided() {
    return isLeader() ? durable : log.size();
  }

  private void apply() {
    while (applied < decided()) {
      Entry entry = log.get((int) applied++);
      if (entry.payload() instanceof Payload.Command(ProposalId id, var _)) {
        emit(new Effect.Apply(entry, sessions.recordAndCheckDuplicate(id)));
        proposals().onApplied(id);
      }
    }
    reads().onApplied(applied);
  }

  private long append(Payload payload) {
    log.add(new Entry(log.size() + 1L, TERM, payload));
    return log.size();
  }

  private boolean isLeader() {
    return self().equals(leader);
  }

  // ---- the way to the leader

  @Override
  public long propose(NodeId to, Payload.Command command) {
    if (isLeader()) {
      return append(command);
    }
    send(to, Kind.PROPOSAL, 0, 0, List.of(new Entry(0, TERM, command)));
    return 0;
  }

  @Override
  public void requestReadIndex(NodeId to, long token) {
    if (isLeader()) {
      reads().onReadIndex(token, durable);
    } else {
      send(to, Kind.READ, token, 0, List.of());
    }
  }

  // ---- how the node stands

  @Override
  public long term() {
    return TERM;
  }

  @Override
  public boolean hasEntry(long index, long term) {
    return index <= log.size();
  }

  @Override
  public long nextDeadlineNanos() {
    if (applied < decided()) {
      return nowNanos();
    }
    long requests = Math.min(proposals().nextDeadlineNanos(), reads().nextDeadlineNanos());
    return isLeader() ? requests : Math.min(requests, fetchNanos);
  }

  @Override
  public ConsensusStatus status() {
    return new ConsensusStatus(
        self(),
        role(),
        TERM,
        leader,
        log.size(),
        applied,
        applied,
        proposals().size(),
        configuration());
  }
}
