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
  private final Following follower;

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
    follower = new Following(replica);
    replica.beginStep(nowNanos, entropy);
    replica.resetElectionTimer();
    replica.announceRole();
  }

  @Override
  public List<Effect> step(List<Input> inputs, long nowNanos, long entropy) {
    replica.beginStep(nowNanos, entropy);
    for (Input input : inputs) {
      handle(input, nowNanos);
    }
    finishStep();
    return replica.effects();
  }

  private void handle(Input input, long nowNanos) {
    switch (input) {
      case Input.Tick() -> tick(nowNanos);
      case Input.Receive(NodeId from, Message message) -> receive(from, (RaftMessage) message);
      case Input.Propose propose -> proposals.propose(propose.sequence(), propose.command());
      case Input.Read(long token) -> reads.read(token);
      case Input.Persisted(long sequence) -> replica.onPersisted(sequence);
      case Input.Compact(long index, long retentionCutoff) ->
          compact(Math.min(index, replica.appliedIndex()), retentionCutoff);
      case Input.SnapshotReceived(Snapshot snapshot) -> restart(snapshot);
      case Input.TransferLeadership() -> {
        Leader leaderState = replica.leaderState();
        if (leaderState != null) {
          leaderState.beginLeadershipTransfer();
        }
      }
    }
  }

  private void tick(long nowNanos) {
    proposals.tick();
    reads.tick();
    Leader leaderState = replica.leaderState();
    if (leaderState != null) {
      leaderState.tick(nowNanos);
    } else if (replica.electionDeadlineNanos() <= nowNanos) {
      elections.onElectionTimeout();
    }
  }

  private void receive(NodeId from, RaftMessage message) {
    Leader leader = replica.leaderState();
    if (leader != null && message instanceof RaftMessage.VoteRequest) {
      leader.onVoteRequestFrom(from);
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
      onStaleTermMessage(from, message);
      return;
    }
    switch (message) {
      case RaftMessage.VoteRequest request -> elections.onVoteRequest(from, request);
      case RaftMessage.VoteResponse response -> elections.onVoteResponse(from, response);
      case RaftMessage.AppendRequest request -> follower.onAppendRequest(from, request);
      case RaftMessage.ReadIndexResponse(var _, long token, long index) ->
          reads.onReadIndex(token, replica.keeps(Rule.APPLY_BEFORE_READS) ? index : 0);
      case RaftMessage.Stored(var _, long index) -> follower.onLeaderPersisted(from, index);
      case RaftMessage.MadeWay(var _, NodeId successor) -> {
        if (from.equals(replica.leader())) {
          replica.becomeFollower(replica.term(), null);
          if (successor.equals(replica.self())) {
            elections.onElectionTimeout();
          }
        }
      }
      case RaftMessage.ToLeader toLeader -> {
        Leader leaderState = replica.leaderState();
        if (leaderState != null) { // Otherwise the sender retries.
          leaderState.handle(from, toLeader);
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
  private void onStaleTermMessage(NodeId from, RaftMessage message) {
    long term = replica.term();
    switch (message) {
      case RaftMessage.AppendRequest request ->
          replica.send(from, new RaftMessage.AppendResponse(term, false, 0, 0, 0, request.round()));
      case RaftMessage.VoteRequest request ->
          replica.send(from, new RaftMessage.VoteResponse(term, false, request.preVote()));
      case RaftMessage.VoteResponse response -> elections.onVoteResponse(from, response);
      case RaftMessage.ToLeader _ -> {}
      case RaftMessage.ReadIndexResponse _ -> {}
      case RaftMessage.Stored _ -> {}
      case RaftMessage.MadeWay _ -> {}
    }
  }

  // ---- snapshots (paper, section 7)

  @Override
  public Snapshot snapshot(Iterable<byte[]> contents) {
    return replica.snapshot(log, contents);
  }

  private void compact(long index, long retentionCutoff) {
    Leader leaderState = replica.leaderState();
    if (leaderState == null) {
      log.compact(index);
    } else {
      leaderState.compact(index, retentionCutoff);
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
    follower.onSnapshotInstalled(snapshot.index());
    replica.onSnapshotInstalled(snapshot);
  }

  // ---- forwarding to the leader

  @Override
  public long propose(NodeId leader, Payload.Command command) {
    Leader leaderState = replica.leaderState();
    if (leaderState != null) {
      return leaderState.propose(command);
    }
    replica.send(leader, new RaftMessage.ForwardProposal(replica.term(), command));
    return 0;
  }

  @Override
  public void requestReadIndex(NodeId leader, long token) {
    Leader leaderState = replica.leaderState();
    if (leaderState != null) {
      leaderState.onReadIndexRequest(leader, token);
    } else if (replica.keeps(Rule.READ_INDEX_FROM_LEADER)) {
      replica.send(leader, new RaftMessage.ReadIndexRequest(replica.term(), token));
    } else {
      reads.onReadIndex(token, replica.commitIndex());
    }
  }

  private void finishStep() {
    elections.countOwnVote();
    proposals.sendPending(this);
    reads.sendPending(this);
    Leader leaderState = replica.leaderState();
    if (leaderState != null) {
      leaderState.finishStep();
    }
    follower.acknowledge();
    replica.announceRole();
    replica.flushToDisk();
    boolean onlyCommitted = replica.keeps(Rule.APPLY_ONLY_COMMITTED);
    replica.apply(log, onlyCommitted ? replica.commitIndex() : log.lastIndex());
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
    Leader leaderState = replica.leaderState();
    long roleNanos =
        leaderState == null ? replica.electionDeadlineNanos() : leaderState.nextDeadlineNanos();
    return Math.min(roleNanos, Math.min(proposals.nextDeadlineNanos(), reads.nextDeadlineNanos()));
  }
}
