package dev.faultline.raft.core;

import dev.faultline.raft.consensus.Configuration.Member;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Rule;
import java.util.ArrayList;
import java.util.List;

/** Leader election (paper, sections 5.2 and 5.4.1; thesis, sections 4.2.3 and 9.6). */
final class Elections {

  private final Replica replica;
  private final List<NodeId> votesGranted = new ArrayList<>();

  Elections(Replica replica) {
    this.replica = replica;
  }

  /**
   * Handles an election timeout. A voter starts with a PreVote round, so that a node that was
   * partitioned away does not depose a working leader with a higher term.
   */
  void onElectionTimeout() {
    if (!replica.counts(replica.self())) {
      replica.resetElectionTimer();
      return;
    }
    if (!replica.keeps(Rule.PRE_VOTE) || !replica.keeps(Rule.LEADER_STICKINESS)) {
      campaign();
      return;
    }
    replica.becomePreCandidate();
    votesGranted.clear();
    requestVotes(replica.term() + 1, true);
    countVote(replica.self());
  }

  /**
   * Starts an election. Vote requests are sent only after the new term and the node's own vote are
   * durable (paper, figure 2).
   */
  private void campaign() {
    replica.becomeCandidate();
    votesGranted.clear();
    requestVotes(replica.term(), false);
    countOwnVote();
  }

  private void requestVotes(long term, boolean preVote) {
    RaftLog log = replica.log;
    var request = new RaftMessage.VoteRequest(term, log.lastIndex(), log.lastTerm(), preVote);
    for (Member member : replica.configuration().members()) {
      NodeId voter = member.node();
      if (voter.equals(replica.self()) || !replica.counts(voter)) {
        continue;
      }
      if (preVote) {
        replica.send(voter, request);
      } else {
        replica.sendOnceHardStateIsDurable(voter, request);
      }
    }
  }

  void countOwnVote() {
    if (replica.role() == Role.CANDIDATE
        && replica.durability.isHardStateDurable()
        && !votesGranted.contains(replica.self())) {
      countVote(replica.self());
    }
  }

  /** Records a vote. With a quorum, a pre-candidate campaigns and a candidate becomes leader. */
  private void countVote(NodeId voter) {
    if (!votesGranted.contains(voter) || !replica.keeps(Rule.COUNT_VOTES_ONCE)) {
      votesGranted.add(voter);
    }
    if (votesGranted.size() < replica.quorum()) {
      return;
    }
    if (replica.role() == Role.PRE_CANDIDATE) {
      campaign();
    } else {
      replica.becomeLeader();
    }
  }

  /**
   * Returns whether this node is the leader or has recently heard from one. If so, it ignores
   * candidates, which may be servers that are unaware of their removal (thesis, section 4.2.3).
   */
  boolean leaderIsAlive() {
    return replica.keeps(Rule.LEADER_STICKINESS)
        && (replica.role() == Role.LEADER
            || (replica.leader() != null && replica.hasRecentLeaderContact()));
  }

  /**
   * Returns whether this node may vote. A node that knows no members yet must not, because it may
   * already have voted in this term with a previous disk.
   */
  private boolean mayVote() {
    return !replica.configuration().members().isEmpty();
  }

  void onVoteRequest(NodeId from, RaftMessage.VoteRequest request) {
    if (request.preVote()) { // PreVote is not binding and changes no state (thesis, section 9.6).
      boolean would =
          request.term() > replica.term() && !leaderIsAlive() && mayVote() && isUpToDate(request);
      long term = would ? request.term() : replica.term();
      replica.send(from, new RaftMessage.VoteResponse(term, would, true));
      return;
    }
    boolean granted =
        request.term() == replica.term()
            && (replica.votedFor() == null || from.equals(replica.votedFor()))
            && replica.leader() == null
            && mayVote()
            && isUpToDate(request);
    if (granted) {
      // Granting a vote resets the election timer.
      replica.becomeFollower(replica.term(), null);
      replica.voteFor(from);
      replica.resetElectionTimer();
    }
    replica.sendOnceHardStateIsDurable(
        from, new RaftMessage.VoteResponse(replica.term(), granted, false));
  }

  private boolean isUpToDate(RaftMessage.VoteRequest candidate) {
    RaftLog log = replica.log;
    return candidate.lastLogTerm() > log.lastTerm()
        || (candidate.lastLogTerm() == log.lastTerm()
            && candidate.lastLogIndex() >= log.lastIndex())
        || !replica.keeps(Rule.COMPARE_LOGS);
  }

  void onVoteResponse(NodeId from, RaftMessage.VoteResponse response) {
    boolean isForCurrentElection =
        response.preVote()
            ? replica.role() == Role.PRE_CANDIDATE && response.term() == replica.term() + 1
            : replica.role() == Role.CANDIDATE
                && (response.term() == replica.term()
                    || !replica.keeps(Rule.COUNT_VOTES_OF_THIS_TERM));
    if (isForCurrentElection && response.granted() && replica.counts(from)) {
      countVote(from);
    }
  }
}
