package dev.faultline.harness.simulation.bundled;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.core.RaftProtocol.HardState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node that does what a test says, right or wrong, before the judge of its promises. */
final class JudgedNode {

  static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  private static final long HEARTBEAT_NANOS = ELECTION_TIMEOUT.dividedBy(10).toNanos();

  private static final RaftEvent.LogEnd NOTHING = new RaftEvent.LogEnd(0, 0);

  final String name;
  final RaftInvariants promises;
  private final List<Entry> log = new ArrayList<>();
  private HardState state = HardState.INITIAL;
  private Role role = Role.FOLLOWER;
  private final VoteLedger ballots;
  private long commitIndex;
  private long appliedIndex;
  private int proposals;
  private Configuration members = Configuration.UNKNOWN;
  private long nowNanos;
  private ConsensusStatus status;

  JudgedNode(String name, SharedMachines machines) {
    this.name = name;
    this.promises = new RaftInvariants(machines.machine(name), ELECTION_TIMEOUT);
    this.status =
        new ConsensusStatus(new NodeId(name), role, 0, null, 0, 0, 0, 0, Configuration.UNKNOWN);
    this.ballots = machines.machine(name).shared(VoteLedger.class, VoteLedger::new);
    promises.onRecover(new BootState(state, null, List.of(), 1));
  }

  /** Makes an entry with a command of one letter. */
  static Entry entry(long index, long term, char command) {
    return new Entry(
        index,
        term,
        new Payload.Command(
            new ProposalId(new NodeId("n1"), 1, index, 1), new byte[] {(byte) command}));
  }

  JudgedNode term(long term, @Nullable String vote) {
    state = new HardState(term, vote == null ? null : new NodeId(vote));
    return step(new Effect.Persist(1, state, null, List.of()));
  }

  /** Puts entries into the log, in memory. */
  JudgedNode appends(Entry... entries) {
    log.subList((int) entries[0].index() - 1, log.size()).clear();
    log.addAll(Arrays.asList(entries));
    return step(new Effect.Persist(1, null, null, List.of(entries)));
  }

  /** Takes a snapshot in place of the log, in memory. */
  JudgedNode takesSnapshot(long index, long term) {
    log.clear();
    for (long i = 1; i <= index; i++) {
      log.add(entry(i, term, '?')); // Only how many they are is told.
    }
    return step(
        new Effect.Persist(1, null, new Snapshot(index, term, new byte[0], List.of()), List.of()));
  }

  /** Lets everything reach the disk. */
  JudgedNode syncs() {
    promises.onFileSync();
    promises.whenDurable(() -> {});
    return this;
  }

  /** Leads from now on, with the votes of all others. */
  JudgedNode leads() {
    for (String voter : List.of("n1", "n2", "n3")) {
      ballots.recordVote(new RaftEvent.Voted(0, voter, state.term(), name, NOTHING, NOTHING));
    }
    return leadsAnyway();
  }

  JudgedNode leadsAnyway() {
    role = Role.LEADER;
    return step();
  }

  /** Takes steps for a while, with nothing heard meanwhile; a leader speaks to the others. */
  JudgedNode waits(Duration time) {
    long endNanos = nowNanos + time.toNanos();
    while (nowNanos < endNanos) {
      if (role == Role.LEADER) {
        for (String follower : List.of("n1", "n2", "n3")) {
          sends(follower, new RaftMessage.AppendRequest(state.term(), 0, 0, List.of(), 0, 1));
        }
      }
      keepsStill(Duration.ofNanos(Math.min(HEARTBEAT_NANOS, endNanos - nowNanos)));
    }
    return this;
  }

  /** Takes steps for a while, with nothing heard or said meanwhile. */
  JudgedNode keepsStill(Duration time) {
    long endNanos = nowNanos + time.toNanos();
    while (nowNanos < endNanos) {
      nowNanos = Math.min(nowNanos + HEARTBEAT_NANOS, endNanos);
      step();
    }
    return this;
  }

  /** Hears a follower's answer to a request of this term: it has entries up to an index. */
  JudgedNode hears(String follower, long matchIndex) {
    return step(
        List.of(
            new Input.Receive(
                new NodeId(follower),
                new RaftMessage.AppendResponse(state.term(), true, matchIndex, 0, 0, 1))));
  }

  /** Is asked for its vote, and does {@code effects}. */
  JudgedNode isAsked(String candidate, RaftMessage.VoteRequest request, Effect... effects) {
    return step(List.of(new Input.Receive(new NodeId(candidate), request)), effects);
  }

  /** Has so many proposals of its clients under way. */
  JudgedNode owes(int now) {
    proposals = now;
    return step();
  }

  /** Takes {@code input}, and does {@code effects}. */
  JudgedNode takes(Input input, Effect... effects) {
    return step(List.of(input), effects);
  }

  /** Hears {@code message} from another node. */
  JudgedNode receives(String from, RaftMessage message, Effect... effects) {
    return takes(new Input.Receive(new NodeId(from), message), effects);
  }

  /** Gives the log up to {@code index} up, for which a snapshot stands. */
  JudgedNode givesUp(long index) {
    return step(List.of(new Input.Compact(index, 0)));
  }

  JudgedNode commits(long index) {
    commitIndex = index;
    return step();
  }

  /** Has applied the log up to an index, and takes these for the cluster's members then. */
  JudgedNode applies(long index, Configuration now) {
    appliedIndex = index;
    members = now;
    return step();
  }

  JudgedNode sends(String to, RaftMessage message) {
    promises.onSend(new NodeId(to), message);
    return this;
  }

  /** Begins anew with the first entries of the log, and {@code others} after them. */
  JudgedNode restartsWith(HardState found, int entries, Entry... others) {
    state = found;
    role = Role.FOLLOWER;
    log.subList(entries, log.size()).clear();
    log.addAll(Arrays.asList(others));
    promises.onRecover(new BootState(found, null, log, 2));
    return this;
  }

  private JudgedNode step(Effect... effects) {
    return step(List.of(), effects);
  }

  private JudgedNode step(List<Input> inputs, Effect... effects) {
    ConsensusStatus before = status;
    status =
        new ConsensusStatus(
            new NodeId(name),
            role,
            state.term(),
            null,
            log.size(),
            commitIndex,
            appliedIndex,
            proposals,
            members);
    promises.afterStep(
        new IncarnationObserver.Step(inputs, List.of(effects), before, status, nowNanos));
    return this;
  }
}
