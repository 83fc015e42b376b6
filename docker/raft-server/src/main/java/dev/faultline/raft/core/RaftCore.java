package dev.faultline.raft.core;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.consensus.Rule;
import dev.faultline.raft.requests.Participant.LeaderRoute;
import dev.faultline.raft.requests.ProposalTable;
import dev.faultline.raft.requests.ProtocolConfig;
import dev.faultline.raft.requests.ReadTable;
import dev.faultline.raft.requests.Remembered;
import java.util.List;

/**
 * The Raft state machine of one node, which maps inputs to effects. Not thread-safe.
 *
 * <p>It is deterministic: the same boot state and the same sequence of steps produce the same
 * effects. An invariant violation, such as a second leader in one term, throws an {@link
 * IllegalStateException}, after which the node must stop.
 *
 * <p>Sources: Ongaro and Ousterhout, <em>In Search of an Understandable Consensus Algorithm</em>
 * (the "paper"); Ongaro, <em>Consensus: Bridging Theory and Practice</em> (the "thesis").
 */
final class RaftCore implements Consensus, LeaderRoute {

  private final Replica replica;
  private final RaftLog log;
  private final ProposalTable proposals;
  private final ReadTable reads;
  private final Elections elections;
  private final Following following;

  RaftCore(
      NodeId self,
      Configuration configuration,
      ProtocolConfig config,
      NodePolicy policy,
      BootState boot,
      long nowNanos,
      long entropy) {
    replica = new Replica(self, configuration, config, policy, boot);
    log = replica.log;
    proposals = replica.proposals();
    reads = replica.reads();
    elections = new Elections(replica);
    following = new Following(replica);
    replica.begin(nowNanos, entropy);
    replica.waitForLeader();
    replica.announceRole();
  }

  @Override
  public List<Effect> step(List<Input> inputs, long nowNanos, long entropy) {
    replica.begin(nowNanos, entropy);
    for (Input input : inputs) {
      take(input, nowNanos);
    }
    finishStep();
    return replica.effects();
  }

  private void take(Input input, long nowNanos) {
    switch (input) {
      case Input.Tick() -> tick(nowNanos);
      case Input.Receive(NodeId from, Message message) -> receive(from, (RaftMessage) message);
      case Input.Propose propose -> proposals.propose(propose.sequence(), propose.command());
      case Input.Read(long token) -> reads.read(token);
      case Input.Persisted(long sequence) -> replica.persisted(sequence);
      case Input.Compact(long index, long tooOld) ->
          compact(Math.min(index, replica.appliedIndex()), tooOld);
      case Input.SnapshotReceived(Snapshot snapshot) -> restart(snapshot);
      case Input.TransferLeadership() -> {
        Leader leading = replica.leading();
        if (leading != null) {
          leading.handOver();
        }
      }
    }
  }

  private void tick(long nowNanos) {
    proposals.tick();
    reads.tick();
    Leader leading = replica.leading();
    if (leading != null) {
      leading.tick(nowNanos);
    } else if (replica.electionDeadlineNanos() <= nowNanos) {
      elections.onElectionTimeout();
    }
  }

  private void receive(NodeId from, RaftMessage message) {
    Leader leader = replica.leading();
    if (leader != null && message instanceof RaftMessage.VoteRequest) {
      leader.heardCandidate(from);
    }
    if (message instanceof RaftMessage.VoteRequest request
        && !request.preVote()
        && elections.leaderIsAlive()) {
      return; // Prevent disruption while the leader is alive (thesis, section 4.2.3).
    }
    if (message.term() > replica.term() && !isPreVote(message)) {
      // A node that sees a higher term becomes a follower in it (paper, section 5.1).
      replica.becomeFollower(message.term(), null);
    } else if (message.term() < replica.term()) {
      answerLaggard(from, message);
      return;
    }
    switch (message) {
      case RaftMessage.VoteRequest request -> elections.onVoteRequest(from, request);
      case RaftMessage.VoteResponse response -> elections.onVoteResponse(from, response);
      case RaftMessage.AppendRequest request -> following.onAppendRequest(from, request);
      case RaftMessage.ReadIndexResponse(var unused, long token, long index) ->
          reads.indexKnown(token, replica.keeps(Rule.APPLY_BEFORE_READS) ? index : 0);
      case RaftMessage.Stored(var unused, long index) -> following.leaderStored(from, index);
      case RaftMessage.MadeWay(var unused, NodeId successor) -> {
        if (from.equals(replica.leader())) {
          replica.becomeFollower(replica.term(), null);
          if (successor.equals(replica.self())) {
            elections.onElectionTimeout();
          }
        }
      }
      case RaftMessage.ToLeader toLeader -> {
        Leader leading = replica.leading();
        if (leading != null) { // Otherwise the sender retries.
          leading.take(from, toLeader);
        }
      }
    }
  }

  /**
   * Returns whether the message is a PreVote request or grant. Its term is only prospective, so the
   * receiver must not adopt it (thesis, section 9.6).
   */
  private static boolean isPreVote(RaftMessage message) {
    return switch (message) {
      case RaftMessage.VoteRequest request -> request.preVote();
      case RaftMessage.VoteResponse response -> response.preVote() && response.granted();
      default -> false;
    };
  }

  /**
   * Handles a message from an earlier term. A stale leader or candidate receives a rejection with
   * the current term, which it might otherwise never learn. A vote from an earlier term belongs to
   * an election that is over.
   */
  private void answerLaggard(NodeId from, RaftMessage message) {
    long term = replica.term();
    switch (message) {
      case RaftMessage.AppendRequest request ->
          replica.send(from, new RaftMessage.AppendResponse(term, false, 0, 0, 0, request.round()));
      case RaftMessage.VoteRequest request ->
          replica.send(from, new RaftMessage.VoteResponse(term, false, request.preVote()));
      case RaftMessage.VoteResponse response -> elections.onVoteResponse(from, response);
      case RaftMessage.ToLeader unused -> {}
      case RaftMessage.ReadIndexResponse unused -> {}
      case RaftMessage.Stored unused -> {}
      case RaftMessage.MadeWay unused -> {}
    }
  }

  // ---- snapshots (paper, section 7)

  @Override
  public Snapshot snapshot(Iterable<byte[]> contents) {
    return replica.snapshot(log, contents);
  }

  private void compact(long index, long tooOld) {
    Leader leading = replica.leading();
    if (leading == null) {
      log.compact(index);
    } else {
      leading.compact(index, tooOld);
    }
  }

  /**
   * Installs a received snapshot. Its entries are committed, whichever node sent it and when. If
   * the log already contains the snapshot's last entry, only the commit index advances.
   */
  private void restart(Snapshot snapshot) {
    long term = Remembered.of(snapshot, true).term();
    if (term > replica.term()) {
      replica.becomeFollower(term, null);
    }
    boolean isNews = snapshot.index() > replica.commitIndex();
    if (replica.role() == Role.LEADER || (!isNews && replica.keeps(Rule.REFUSE_OLD_SNAPSHOTS))) {
      return;
    }
    if (isNews && log.matches(snapshot.index(), snapshot.term())) {
      replica.commitTo(snapshot.index());
      return;
    }
    Configuration before = replica.configuration();
    replica.restart(snapshot);
    if (replica.role() != Role.FOLLOWER && replica.configuration().index() != before.index()) {
      replica.becomeFollower(replica.term(), null); // Its votes may be from former voters.
    }
    following.restarted(snapshot.index());
    replica.applied(snapshot);
  }

  // ---- forwarding to the leader

  @Override
  public long propose(NodeId leader, Payload.Command command) {
    Leader leading = replica.leading();
    if (leading != null) {
      return leading.propose(command);
    }
    replica.send(leader, new RaftMessage.ForwardProposal(replica.term(), command));
    return 0;
  }

  @Override
  public void requestReadIndex(NodeId leader, long token) {
    Leader leading = replica.leading();
    if (leading != null) {
      leading.readIndexWanted(leader, token);
    } else if (replica.keeps(Rule.READ_INDEX_FROM_LEADER)) {
      replica.send(leader, new RaftMessage.ReadIndexRequest(replica.term(), token));
    } else {
      reads.indexKnown(token, replica.commitIndex());
    }
  }

  private void finishStep() {
    elections.countOwnVote();
    proposals.route(this);
    reads.route(this);
    Leader leading = replica.leading();
    if (leading != null) {
      leading.finishStep();
    }
    following.acknowledge();
    replica.announceRole();
    replica.flushToDisk();
    boolean onceCommitted = replica.keeps(Rule.APPLY_ONCE_COMMITTED);
    replica.apply(log, onceCommitted ? replica.commitIndex() : log.lastIndex());
  }

  @Override
  public ConsensusStatus status() {
    return replica.status(log.lastIndex(), replica.commitIndex());
  }

  @Override
  public long nextDeadlineNanos() {
    if (replica.appliedIndex() < replica.commitIndex()) {
      return replica.nowNanos();
    }
    Leader leading = replica.leading();
    long roleNanos =
        leading == null ? replica.electionDeadlineNanos() : leading.nextDeadlineNanos();
    return Math.min(roleNanos, Math.min(proposals.nextDeadlineNanos(), reads.nextDeadlineNanos()));
  }
}
