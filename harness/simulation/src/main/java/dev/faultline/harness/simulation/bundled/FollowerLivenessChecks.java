package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.harness.simulation.bundled.IncarnationObserver.Step;
import dev.faultline.harness.simulation.bundled.RaftEvent.LogEnd;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.core.RaftProtocol.HardState;
import org.jspecify.annotations.Nullable;

/**
 * Liveness checks for one incarnation of a Raft node: it must respond correctly to candidates and
 * leaders (Raft paper, figures 2 and 13). A node that stays silent violates no safety invariant,
 * and other nodes mask the problem until they fail.
 */
final class FollowerLivenessChecks {

  private final String node;
  private final ClusterLogs cluster;

  /** The sequence number of the write that persists the current term and vote. */
  private long stateSequence;

  /** The sequence number of the last completed write. */
  private long persistedSequence;

  /** The term and number of the latest heartbeat round that the node has answered. */
  private long answeredTerm;

  private long answeredRound;

  FollowerLivenessChecks(String node, ClusterLogs cluster) {
    this.node = node;
    this.cluster = cluster;
  }

  /**
   * Checks a step before it has been applied to {@code log}.
   *
   * @param members the configuration, which is empty if the node does not know it yet and so must
   *     not vote
   */
  void checkStep(Step step, RaftLogModel log, Configuration members) {
    checkVoteGranted(step, log, members);
    for (Effect effect : step.effects()) {
      if (effect instanceof Effect.Persist persist) {
        stateSequence = persist.state() == null ? stateSequence : persist.sequence();
        checkEntriesRetained(step, persist.snapshot(), log);
      } else if (effect instanceof Effect.Send(var _, RaftMessage.AppendResponse response)
          && !response.isToEarlierTerm()) {
        answeredRound =
            Math.max(response.term() == answeredTerm ? answeredRound : 0, response.round());
        answeredTerm = response.term();
      }
    }
    for (Input input : step.inputs()) {
      if (input instanceof Input.Persisted(long sequence)) {
        persistedSequence = sequence;
      } else if (input instanceof Input.Receive(NodeId from, RaftMessage.AppendRequest request)) {
        checkResponded(step, from, request, log);
      }
    }
  }

  /**
   * Checks that the node reports its term to a stale leader, and answers a new heartbeat from its
   * current leader immediately, unless its term is still being persisted.
   */
  private void checkResponded(
      Step step, NodeId leader, RaftMessage.AppendRequest request, RaftLogModel log) {
    long term = step.after().term();
    if (request.term() < step.before().term() && !checkResponded(step, leader)) {
      throw new InvariantViolationException(
          ServerInvariant.ANSWERS_LEADERS,
          "%s is in term %d and does not report that to %s, which contacted it as the leader of term %d"
              .formatted(node, term, leader, request.term()),
          About.NOTHING.withNodes(node, leader.name()).withTerms(term, request.term()));
    }
    if (request.term() == term
        && request.entries().isEmpty()
        && stateSequence <= persistedSequence
        && (answeredTerm != term || answeredRound < request.round())) {
      throw new InvariantViolationException(
          ServerInvariant.ANSWERS_LEADERS,
          ("%s does not answer its leader %s, which asks whether it has entry %d; its log ends with"
                  + " entry %d, and it has committed entry %d")
              .formatted(
                  node, leader, request.prevLogIndex(), log.lastIndex(), log.committedIndex()),
          About.NOTHING.withNodes(node, leader.name()).withEntries(request.prevLogIndex()));
    }
  }

  /** Returns whether the step sends an append response to {@code leader}. */
  private static boolean checkResponded(Step step, NodeId leader) {
    return step.effects().stream()
        .anyMatch(effect ->
            effect instanceof Effect.Send(NodeId to, RaftMessage.AppendResponse _)
                && to.equals(leader));
  }

  /**
   * Checks that installing a snapshot keeps matching entries after its last index, since the node
   * may have acknowledged them.
   */
  private void checkEntriesRetained(Step step, @Nullable Snapshot snapshot, RaftLogModel log) {
    if (snapshot != null
        && step.inputs().size() == 1 // Otherwise a leader may just have overwritten them.
        && snapshot.index() > log.committedIndex()
        && snapshot.index() < log.lastIndex()
        && log.entries.matchesUpTo(
            cluster.checkSnapshotCommitted(node, snapshot.index()), snapshot.index())) {
      throw new InvariantViolationException(
          ServerInvariant.KEEPS_LATER_ENTRIES,
          ("%s already has all entries of a snapshot up to entry %d, and discards the later ones,"
                  + " up to entry %d")
              .formatted(node, snapshot.index(), log.lastIndex()),
          About.NOTHING.withNodes(node).withEntries(snapshot.index(), log.lastIndex()));
    }
  }

  /**
   * Checks that a node with no leader grants its vote to a candidate whose log is at least as up to
   * date, unless it has voted for another in that term (Raft paper, sections 5.2 and 5.4.1).
   * Otherwise a live majority might never elect a leader.
   */
  private void checkVoteGranted(Step step, RaftLogModel log, Configuration members) {
    ConsensusStatus before = step.before();
    if (step.inputs().size() == 1
        && step.inputs().getFirst()
            instanceof Input.Receive(NodeId candidate, RaftMessage.VoteRequest request)
        && before.role() != Role.LEADER
        && before.leader() == null
        && !members.members().isEmpty()
        && LogEnd.of(request).compareTo(new LogEnd(log.lastTerm(), log.lastIndex())) >= 0
        && (request.preVote()
            ? request.term() > before.term() && !grantedPreVote(step, candidate, request.term())
            : canVoteFor(log.state(), candidate, request.term())
                && !hasVoted(step, log.state(), candidate, request.term()))) {
      throw new InvariantViolationException(
          ServerInvariant.VOTES_IF_IT_CAN,
          ("%s does not grant %s its %s for term %d, although it knows no leader and has not voted"
                  + " for another candidate; its log ends with %s, that of %s with %s%s")
              .formatted(
                  node,
                  candidate,
                  request.preVote() ? "pre-vote" : "vote",
                  request.term(),
                  new LogEnd(log.lastTerm(), log.lastIndex()),
                  candidate,
                  LogEnd.of(request),
                  members.voters().contains(new NodeId(node))
                      ? ""
                      : "; its membership is " + LogEntry.describe(members.members())),
          About.NOTHING.withNodes(node, candidate.name()).withTerms(request.term()));
    }
  }

  private static boolean grantedPreVote(Step step, NodeId candidate, long term) {
    return step.effects()
        .contains(new Effect.Send(candidate, new RaftMessage.VoteResponse(term, true, true)));
  }

  private static boolean canVoteFor(HardState state, NodeId candidate, long term) {
    return term > state.term()
        || (term == state.term()
            && (state.votedFor() == null || state.votedFor().equals(candidate)));
  }

  private static boolean hasVoted(Step step, HardState before, NodeId candidate, long term) {
    HardState vote = new HardState(term, candidate);
    return before.equals(vote)
        || step.effects().stream()
            .anyMatch(
                effect -> effect instanceof Effect.Persist persist && vote.equals(persist.state()));
  }
}
