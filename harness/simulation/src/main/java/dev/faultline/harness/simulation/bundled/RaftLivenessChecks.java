package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.harness.simulation.bundled.IncarnationObserver.Step;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Configuration.Member;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.core.RaftMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Liveness checks for one incarnation of a Raft node while it is leader. A leader that does nothing
 * violates none of the paper's safety invariants, and clients rarely notice while other nodes serve
 * them.
 *
 * <p>A leader is checked once per election timeout on its own clock. Whatever it could do at one
 * check, it must have done by the next, so writes in progress and queues do not count against it.
 * If the node was paused or its clock jumped, the next check is postponed by a full timeout.
 */
final class RaftLivenessChecks {

  /**
   * A gap between steps longer than the election timeout divided by this means that the leader was
   * paused or its clock jumped. A leader steps at each heartbeat, and there are at least five per
   * election timeout.
   */
  private static final int PAUSE_GAP_DIVISOR = 4;

  /**
   * The number of election timeouts for which a leader may go without hearing from a majority. A
   * correct leader steps down after one.
   */
  private static final int MAX_TIMEOUTS_WITHOUT_QUORUM = 2;

  /**
   * The number of checks for which a responsive follower may make no progress. Normally it
   * progresses with each response.
   */
  private static final int MAX_CHECKS_WITHOUT_PROGRESS = 20;

  /**
   * The number of checks for which a leader may ignore a pending proposal. A leadership transfer
   * lasts at most one.
   */
  private static final int MAX_IDLE_CHECKS = 2;

  /** The state of the exchange between the leader and one member in the current term. */
  private static final class Follower {
    /**
     * The log index at which it was added. A node that was removed and re-added is a different
     * member.
     */
    final long addedAtIndex;

    /** The time of its last response, or the distant past if there was none. */
    long lastResponseNanos = Long.MIN_VALUE / 2;

    long matchIndex;

    /**
     * Whether the leader has sent it a message since the last check. True before the first check.
     */
    boolean contacted = true;

    /** The length of its common log prefix with the leader at the last check. */
    long matchedEntries = -1;

    long leaderCommitAtLastCheck;
    int checksWithoutProgress;

    Follower(long addedAtIndex) {
      this.addedAtIndex = addedAtIndex;
    }
  }

  private final String node;
  private final long electionTimeoutNanos;
  private final ClusterLogs cluster;
  private final ReadIndexTracker reads;
  private final Map<NodeId, Follower> followers = new HashMap<>(); // Never iterated.

  private long term;

  /** The deadline, as last computed, by which the leader must hear from a majority again. */
  private long quorumDeadlineNanos;

  private long lastStepNanos;
  private long nextCheckNanos;

  /** The number of consecutive checks at which the leader was idle despite a pending proposal. */
  private int idleChecks;

  private long lastLogIndexAtLastCheck;

  /** The index that the leader could commit at the last check. */
  private long committableIndex;

  private long configurationIndexAtLastCheck;

  RaftLivenessChecks(
      String node, Duration electionTimeout, ClusterLogs cluster, ReadIndexTracker reads) {
    this.reads = reads;
    this.node = node;
    this.electionTimeoutNanos = electionTimeout.toNanos();
    this.cluster = cluster;
  }

  /** Returns the term in which the node is, or last was, leader. */
  long leaderTerm() {
    return term;
  }

  /** Records that the leader has sent an append request to {@code to}. */
  void onAppendSent(NodeId to) {
    Follower follower = followers.get(to);
    if (follower != null) {
      follower.contacted = true;
    }
  }

  /**
   * Records that the leader has sent a snapshot chunk to {@code to}, which counts as replication
   * progress.
   */
  void onSnapshotSent(NodeId to) {
    Follower follower = followers.get(to);
    if (follower != null) {
      follower.checksWithoutProgress = 0;
    }
  }

  /**
   * Checks a step after which the node is leader.
   *
   * @param log the node's log after the step
   * @param members the configuration at the start of the step
   */
  void checkLeaderStep(Step step, RaftLogModel log, Configuration members) {
    long nowNanos = step.nowNanos();
    if (step.after().term() != term) {
      term = step.after().term();
      followers.clear();
      // Being elected counts as hearing from a majority.
      quorumDeadlineNanos = nowNanos + MAX_TIMEOUTS_WITHOUT_QUORUM * electionTimeoutNanos;
      committableIndex = 0;
      idleChecks = 0;
      nextCheckNanos = nowNanos + electionTimeoutNanos;
    } else if (nowNanos - lastStepNanos > electionTimeoutNanos / PAUSE_GAP_DIVISOR) {
      followers.values().forEach(follower -> follower.contacted = true);
      nextCheckNanos = nowNanos + electionTimeoutNanos;
    }
    lastStepNanos = nowNanos;
    for (Input input : step.inputs()) {
      if (input instanceof Input.Receive(NodeId from, RaftMessage.AppendResponse response)
          && response.term() == term
          && !response.isToEarlierTerm()) {
        Follower follower = getOrCreateFollower(from, members);
        follower.lastResponseNanos = nowNanos;
        follower.matchIndex = Math.max(follower.matchIndex, response.matchIndex());
      }
    }
    if (nowNanos > quorumDeadlineNanos) {
      checkStepsDown(nowNanos, members);
    }
    if (nowNanos >= nextCheckNanos) {
      nextCheckNanos = nowNanos + electionTimeoutNanos;
      checkCommitProgress(step.after(), log, members);
      checkProposalsAppended(step.after());
      checkReadsAnswered(step.after(), log, members);
      for (Member member : members.members()) {
        if (!member.node().name().equals(node)) {
          checkReplication(member.node(), getOrCreateFollower(member.node(), members), step, log);
        }
      }
    }
  }

  private Follower getOrCreateFollower(NodeId name, Configuration members) {
    Member member = members.member(name);
    Follower known = followers.get(name);
    if (known == null || (member != null && member.since() != known.addedAtIndex)) {
      known = new Follower(member == null ? 0 : member.since());
      followers.put(name, known);
    }
    return known;
  }

  /**
   * Checks that a leader steps down when no majority responds, so that clients are not kept waiting
   * (Raft thesis, section 6.2).
   */
  private void checkStepsDown(long nowNanos, Configuration members) {
    long lastResponseNanos = quorumValue(members, nowNanos, follower -> follower.lastResponseNanos);
    quorumDeadlineNanos =
        Math.max(
            quorumDeadlineNanos,
            lastResponseNanos + MAX_TIMEOUTS_WITHOUT_QUORUM * electionTimeoutNanos);
    if (nowNanos > quorumDeadlineNanos) {
      long silenceNanos =
          nowNanos - quorumDeadlineNanos + MAX_TIMEOUTS_WITHOUT_QUORUM * electionTimeoutNanos;
      throw new InvariantViolationException(
          ServerInvariant.CHECK_QUORUM,
          "%s still leads term %d, %d ms after it last heard from a majority"
              .formatted(node, term, Duration.ofNanos(silenceNanos).toMillis()),
          aboutLeaderAndTerm());
    }
  }

  /**
   * Checks that the leader commits an entry of its term once a majority has acknowledged it (Raft
   * paper, section 5.3).
   */
  private void checkCommitProgress(
      ConsensusStatus status, RaftLogModel log, Configuration members) {
    if (status.commitIndex() < committableIndex
        && configurationIndexAtLastCheck == members.index()) {
      throw new InvariantViolationException(
          ServerInvariant.COMMITS_WHAT_IT_CAN,
          ("%s leads term %d and has committed entry %d, though a majority has had entry %d for long;"
                  + " the next one to be committed is of %s")
              .formatted(
                  node,
                  term,
                  status.commitIndex(),
                  committableIndex,
                  status.commitIndex() + 1 < log.termStartIndex(term)
                      ? "an earlier term"
                      : "its own term"),
          aboutLeaderAndTerm().withEntries(committableIndex));
    }
    long index = quorumValue(members, log.durableIndex(), follower -> follower.matchIndex);
    boolean isCommittable =
        index >= log.termStartIndex(term)
            && cluster.durableReplicas(log, index, members) >= members.quorum();
    committableIndex = isCommittable ? index : 0;
    configurationIndexAtLastCheck = members.index();
  }

  /**
   * Checks that an otherwise idle leader appends its own clients' proposals, which depend on no
   * other node.
   */
  private void checkProposalsAppended(ConsensusStatus status) {
    boolean isIdle =
        status.pendingProposals() > 0
            && status.appliedIndex() == status.lastLogIndex()
            && status.lastLogIndex() == lastLogIndexAtLastCheck;
    idleChecks = isIdle ? idleChecks + 1 : 0;
    lastLogIndexAtLastCheck = status.lastLogIndex();
    if (idleChecks > MAX_IDLE_CHECKS) {
      throw new InvariantViolationException(
          ServerInvariant.TAKES_PROPOSALS,
          ("%s leads term %d and has applied its whole log, and still has not appended %d client"
                  + " proposals")
              .formatted(node, term, status.pendingProposals()),
          aboutLeaderAndTerm());
    }
  }

  private void checkReadsAnswered(ConsensusStatus status, RaftLogModel log, Configuration members) {
    boolean hasCommittedInTerm = status.commitIndex() >= log.termStartIndex(term);
    Optional<String> unanswered =
        reads.findUnansweredRead(members, hasCommittedInTerm, status.appliedIndex());
    if (unanswered.isPresent()) {
      throw new InvariantViolationException(
          ServerInvariant.READS_ARE_ANSWERED,
          "%s leads term %d, a majority follows it, and %s".formatted(node, term, unanswered.get()),
          aboutLeaderAndTerm());
    }
  }

  /**
   * Returns the highest value that a majority of voters has reached, using {@code leaderValue} for
   * the leader.
   */
  private long quorumValue(
      Configuration members, long leaderValue, ToLongFunction<Follower> value) {
    long[] values =
        members.voters().stream()
            .mapToLong(voter ->
                voter.name().equals(node)
                    ? leaderValue
                    : value.applyAsLong(getOrCreateFollower(voter, members)))
            .sorted()
            .toArray();
    return values[values.length - members.quorum()];
  }

  /**
   * Checks that the leader keeps replicating to a member, even a non-voter, until it has all
   * entries (Raft paper, section 5.3).
   */
  private void checkReplication(NodeId name, Follower follower, Step step, RaftLogModel log) {
    if (!follower.contacted) {
      throw new InvariantViolationException(
          ServerInvariant.MEMBERS_GET_ENTRIES,
          "%s leads term %d, and has sent its member %s nothing for an election timeout"
              .formatted(node, term, name),
          aboutLeaderAndTerm().withNodes(name.name()));
    }
    follower.contacted = false;
    RaftLogModel followerLog = cluster.logOf(name);
    if (followerLog == null) {
      return; // It has been added but not yet started.
    }
    long matchedEntries = followerLog.entries.commonPrefixLength(log.entries, Long.MAX_VALUE);
    boolean lacksEntries =
        matchedEntries == follower.matchedEntries && matchedEntries < step.after().commitIndex();
    boolean lacksCommit =
        followerLog.committedIndex() < Math.min(follower.leaderCommitAtLastCheck, matchedEntries);
    boolean isResponsive = step.nowNanos() - follower.lastResponseNanos <= electionTimeoutNanos;
    follower.checksWithoutProgress =
        isResponsive && (lacksEntries || lacksCommit) ? follower.checksWithoutProgress + 1 : 0;
    follower.matchedEntries = matchedEntries;
    follower.leaderCommitAtLastCheck = step.after().commitIndex();
    if (follower.checksWithoutProgress >= MAX_CHECKS_WITHOUT_PROGRESS) {
      String missing =
          lacksEntries
              ? "it has received no entry after entry "
              : "it has not learned the commit index up to entry ";
      throw new InvariantViolationException(
          ServerInvariant.MEMBERS_GET_ENTRIES,
          "%s leads term %d, and its member %s answers, but for %d election timeouts %s%d"
              .formatted(node, term, name, MAX_CHECKS_WITHOUT_PROGRESS, missing, matchedEntries),
          aboutLeaderAndTerm().withNodes(name.name()).withEntries(matchedEntries));
    }
  }

  private About aboutLeaderAndTerm() {
    return About.NOTHING.withNodes(node).withTerms(term);
  }
}
