package dev.faultline.raft.core;

import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Configuration.Member;
import dev.faultline.raft.consensus.Configuration.MemberType;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Rule;
import dev.faultline.raft.requests.ReadRounds;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The leader's state for one term. It replicates entries, advances the commit index and confirms
 * reads (paper, section 5; thesis, section 6.4).
 */
final class Leader {

  private final Replica replica;
  private final RaftLog log;
  private final Map<NodeId, Progress> followers = new LinkedHashMap<>();
  private final Replication replication;

  /** Handles membership changes and leadership transfers. */
  private final Reconfiguration members;

  /** The most recently removed member, until the leader starts notifying it of its removal. */
  private @Nullable Progress removed;

  private final ReadRounds reads = new ReadRounds();
  private long nextHeartbeatNanos;

  /**
   * The commit index as of the heartbeat before last; the next field holds it as of the last
   * heartbeat. A follower that has reached the older index counts as caught up.
   */
  private long catchUpIndex;

  private long commitIndexAtLastHeartbeat;

  /**
   * The time of the next CheckQuorum test, which is never later than the actual loss of the quorum.
   */
  private long quorumCheckNanos;

  /**
   * Starts the term by appending a no-op entry. A leader learns which entries are committed only by
   * committing one of its own term (paper, sections 5.4.2 and 8).
   */
  Leader(Replica replica) {
    this.replica = replica;
    log = replica.log;
    replication = new Replication(replica, this, followers.values());
    members = new Reconfiguration(replica, this);
    catchUpIndex = log.lastIndex();
    commitIndexAtLastHeartbeat = log.lastIndex();
    follow(replica.configuration(), log.lastIndex() + 1);
    nextHeartbeatNanos = replica.nowNanos() + replica.config().heartbeat().toNanos();
    quorumCheckNanos = replica.nowNanos() + replica.checkQuorumTimeoutNanos();
    append(new Payload.NoOp());
  }

  /**
   * Updates the tracked followers to match {@code configuration}. New followers start at {@code
   * nextIndex}.
   */
  private void follow(Configuration now, long nextIndex) {
    for (Member member : now.members()) {
      Progress known = followers.get(member.node());
      boolean isNew = known == null || known.since != member.since();
      if (isNew && !member.node().equals(replica.self())) {
        followers.put(
            member.node(), new Progress(member, reads.round(), nextIndex, replica.nowNanos()));
      }
    }
    removed = null;
    for (Progress progress : List.copyOf(followers.values())) {
      progress.counts = replica.counts(progress.follower);
      if (now.member(progress.follower) == null) {
        removed = followers.remove(progress.follower);
      }
    }
    // Without the removed members, the quorum may have been silent for longer.
    quorumCheckNanos = Math.min(quorumCheckNanos, quorumExpiryNanos());
    members.membersChanged();
  }

  /** Returns the time at which the leader loses its quorum unless more responses arrive. */
  private long quorumExpiryNanos() {
    return reachedByQuorum(progress -> progress.lastResponseNanos, replica.nowNanos())
        + replica.checkQuorumTimeoutNanos();
  }

  /**
   * Resumes replication to a removed member, so that it learns of its removal and stops requesting
   * votes. This waits until the removal is committed, because until then a candidate that lacks the
   * entry may need that member's vote.
   */
  private void notifyRemovedMember() {
    if (removed != null && replica.commitIndex() >= log.configuration().index()) {
      removed.skipTo(log.previousIndex() + 1); // The log may have been compacted meanwhile.
      followers.put(removed.follower, removed);
      removed = null;
    }
  }

  /**
   * Handles a vote request from a non-member, which was unreachable when it was removed or was
   * removed by another leader. The leader notifies it of its removal, as etcd's peers do. Otherwise
   * its clients would keep waiting for a leader.
   */
  void onVoteRequestFrom(NodeId node) {
    Configuration now = log.configuration();
    if (now.member(node) == null
        && !followers.containsKey(node)
        && replica.commitIndex() >= now.index()) {
      var formerMember = new Member(node, 0, MemberType.LEARNER, List.of());
      followers.put(
          node, new Progress(formerMember, reads.round(), log.lastIndex() + 1, replica.nowNanos()));
    }
  }

  private boolean knowsOfRemoval(Progress progress) {
    Configuration now = log.configuration();
    return now.member(progress.follower) == null && progress.knowsCommitted(now.index());
  }

  /**
   * Appends a client's proposal and returns its index, or returns 0 if the proposal is deferred.
   */
  long propose(Payload.Command command) {
    return members.defers(command) ? 0 : append(command);
  }

  /** Appends an entry of the current term and returns its index. */
  long append(Payload payload) {
    Entry entry = new Entry(log.lastIndex() + 1, replica.term(), payload);
    replica.durability.logChangedFrom(entry.index());
    log.append(entry);
    if (payload instanceof Payload.Command) {
      replica.emit(new Effect.Appended(entry));
    }
    if (log.configuration().index() == entry.index()) {
      beginRound(false); // Responses to earlier rounds cannot come from a new member.
      follow(log.configuration(), entry.index());
    }
    return entry.index();
  }

  void handle(NodeId from, RaftMessage.ToLeader message) {
    switch (message) {
      case RaftMessage.AppendResponse response -> onAppendResponse(from, response);
      case RaftMessage.ForwardProposal(var _, var command) -> markAwaited(from, propose(command));
      case RaftMessage.ReadIndexRequest(var _, long token) -> onReadIndexRequest(from, token);
    }
  }

  /** Records that clients of {@code follower} are waiting for it to apply {@code index}. */
  private void markAwaited(NodeId follower, long index) {
    Progress progress = followers.get(follower);
    if (progress != null) {
      progress.markAwaited(index);
    }
  }

  private void onAppendResponse(NodeId from, RaftMessage.AppendResponse response) {
    @Nullable Progress progress = followers.get(from);
    if (progress == null || response.isToEarlierTerm() || response.round() < progress.firstRound) {
      return;
    }
    boolean oneRound = replica.keeps(Rule.CONFIRM_READS_OF_ONE_ROUND);
    progress.ackedRound =
        Math.max(progress.ackedRound, oneRound ? response.round() : reads.round());
    progress.lastResponseNanos = replica.nowNanos();
    progress.hasResponded = true;
    if (!response.accepted()) {
      onAppendRejected(progress, response);
      return;
    }
    if (response.matchIndex() > log.lastIndex()) {
      throw new IllegalStateException(
          "%s acknowledges entry %d of term %d, which ends at %d"
              .formatted(from, response.matchIndex(), replica.term(), log.lastIndex()));
    }
    progress.onAccepted(response.matchIndex());
  }

  /**
   * Handles a rejected append request. A follower that needs compacted entries is sent a snapshot
   * (paper, section 7).
   */
  private void onAppendRejected(Progress progress, RaftMessage.AppendResponse rejection) {
    long firstIndex = log.previousIndex() + 1;
    long resumeIndex = resumeIndex(rejection);
    if (resumeIndex < firstIndex && progress.matchIndex + 1 < firstIndex) {
      progress.probe(firstIndex, true); // The next heartbeat probes again.
      progress.isCatchingUp = true;
      replica.emit(new Effect.SendSnapshot(progress.follower));
    } else {
      progress.onRejected(rejection.conflictIndex(), resumeIndex);
      progress.skipTo(firstIndex);
    }
  }

  /**
   * Discards entries up to {@code index}, except those needed by a follower that is catching up
   * after a snapshot. Under load, that follower would otherwise need one snapshot after another.
   * Any other follower that needs a discarded entry is detected by its next rejection.
   *
   * @param retentionCutoff the index up to which entries are discarded regardless
   */
  void compact(long index, long retentionCutoff) {
    long compactIndex = index;
    for (Progress progress : followers.values()) {
      if (progress.isCatchingUp && progress.matchIndex >= log.previousIndex()) {
        progress.isCatchingUp =
            !hasCaughtUp(progress.follower) && progress.matchIndex >= retentionCutoff;
        compactIndex =
            progress.isCatchingUp ? Math.min(compactIndex, progress.matchIndex) : compactIndex;
      }
    }
    log.compact(compactIndex);
    followers.values().forEach(progress -> progress.skipTo(log.previousIndex() + 1));
  }

  /**
   * Returns the index at which to resume replication after a rejection, skipping a whole term at a
   * time. This is the index after the leader's last entry of the conflicting term if it has one,
   * and otherwise the follower's first index of that term (paper, end of section 5.3).
   */
  private long resumeIndex(RaftMessage.AppendResponse rejection) {
    long afterTerm = log.firstIndexOfTermAtLeast(rejection.conflictTerm() + 1);
    boolean hasTerm =
        rejection.conflictTerm() != 0 && log.termAt(afterTerm - 1) == rejection.conflictTerm();
    return hasTerm ? Math.max(afterTerm, rejection.conflictIndex()) : rejection.conflictIndex();
  }

  void onReadIndexRequest(NodeId origin, long token) {
    boolean hasLease =
        !replica.keeps(Rule.COUNT_LEASE_FROM_HEARTBEAT) && replica.nowNanos() < quorumCheckNanos;
    if (hasLease || !replica.keeps(Rule.CONFIRM_READS) || isMajorityWith(origin)) {
      answerRead(origin, token, replication.readIndex());
    } else {
      reads.add(origin, token);
    }
  }

  /**
   * Returns whether a read index request from {@code origin} itself confirms the leadership. The
   * sender was in this term after the read began. If it forms a majority with the leader, no later
   * leader can have committed anything before the read began.
   */
  private boolean isMajorityWith(NodeId origin) {
    return !origin.equals(replica.self())
        && replica.quorum() <= 2
        && replica.counts(origin)
        && mayRead();
  }

  private void answerRead(NodeId origin, long token, long index) {
    if (origin.equals(replica.self())) {
      replica.reads().onReadIndex(token, index);
    } else {
      replica.send(origin, new RaftMessage.ReadIndexResponse(replica.term(), token, index));
      markAwaited(origin, index);
    }
  }

  /**
   * Sends heartbeats when they are due, or steps down if a quorum has stopped responding (thesis,
   * section 6.2).
   */
  void tick(long nowNanos) {
    if (quorumCheckNanos <= nowNanos) {
      quorumCheckNanos = quorumExpiryNanos();
    }
    if (quorumCheckNanos <= nowNanos) {
      replica.becomeFollower(replica.term(), null);
    } else if (nextHeartbeatNanos <= nowNanos) {
      nextHeartbeatNanos = nowNanos + replica.config().heartbeat().toNanos();
      followers.values().removeIf(progress -> knowsOfRemoval(progress));
      catchUpIndex = commitIndexAtLastHeartbeat;
      commitIndexAtLastHeartbeat = replica.commitIndex();
      beginRound(replica.config().heartbeatsHaveEntries());
    }
  }

  long nextDeadlineNanos() {
    return Math.min(
        replication.nextDeadlineNanos(), Math.min(nextHeartbeatNanos, quorumCheckNanos));
  }

  /**
   * Starts a heartbeat round by sending every follower a request with a new round number. The
   * request is either empty or retransmits up to one batch of unacknowledged entries (paper,
   * section 5.3: a leader retries until all followers have stored all entries).
   */
  private void beginRound(boolean withEntries) {
    reads.beginRound(replication.readIndex(), mayRead());
    for (Progress progress : followers.values()) {
      long from = progress.matchIndex + 1;
      if (withEntries && !progress.probing && log.has(from)) {
        long to = log.batchEnd(from, replica.config().maxBatchBytes());
        replica.send(progress.follower, request(from, to));
      } else {
        send(progress, progress.nextIndex - 1);
      }
    }
  }

  /**
   * Returns whether this leader has committed an entry of its term, and therefore knows every entry
   * that its predecessors committed.
   */
  boolean hasCommittedInTerm() {
    return log.termAt(replica.commitIndex()) == replica.term();
  }

  private boolean mayRead() {
    return hasCommittedInTerm() || !replica.keeps(Rule.COMMIT_BEFORE_READS);
  }

  void finishStep() {
    advanceCommit();
    notifyRemovedMember();
    members.finishStep();
    if (replica.leaderState() == null) {
      return; // Leadership was transferred.
    }
    confirmReads();
    replication.sendEntries();
    if (reads.needsRound() && mayRead()) {
      beginRound(false);
      confirmReads();
    }
    replication.sendCommitUpdates();
  }

  /**
   * Commits the entries that are durable on a quorum. Entries of earlier terms are committed only
   * together with one of the current term (paper, figure 8).
   */
  private void advanceCommit() {
    if (replica.commitIndex() >= log.lastIndex()) {
      return; // Fast path: most steps have no uncommitted entries.
    }
    long index =
        reachedByQuorum(progress -> progress.matchIndex, replica.durability.durableIndex());
    if (index > replica.commitIndex() && replica.mayCommit(index)) {
      replica.commitTo(index);
    }
  }

  private void confirmReads() {
    if (reads.isInFlight()) {
      long round = reachedByQuorum(progress -> progress.ackedRound, reads.round());
      reads.confirmUpTo(round, this::answerRead);
    }
  }

  /**
   * Returns the highest value that a quorum has reached, with {@code leaderValue} as the leader's
   * own, or {@code Long.MIN_VALUE} if there are too few voters.
   */
  private long reachedByQuorum(ToLongFunction<Progress> value, long leaderValue) {
    long[] values = new long[followers.size() + 1];
    int i = 0;
    for (Progress progress : followers.values()) {
      if (progress.counts) {
        values[i++] = value.applyAsLong(progress);
      }
    }
    values[i++] = leaderValue;
    Arrays.sort(values, 0, i);
    int quorum = replica.quorum();
    return i < quorum ? Long.MIN_VALUE : values[i - quorum];
  }

  // ---- follower health and progress

  boolean isRecentlyActive(NodeId node) {
    Progress progress = followers.get(node);
    long timeoutNanos = replica.config().electionTimeout().toNanos();
    return node.equals(replica.self())
        || (progress != null
            && (progress.hasResponded || !replica.keeps(Rule.COMMIT_BEFORE_RECONFIGURING))
            && replica.nowNanos() - progress.lastResponseNanos < timeoutNanos);
  }

  boolean hasCaughtUp(NodeId node) {
    return hasReplicated(node, catchUpIndex);
  }

  /**
   * Returns whether a learner may be promoted to voter: it has caught up or, as in etcd, has 90% of
   * the log. Under heavy load it might never catch up completely.
   */
  boolean isPromotable(NodeId node) {
    return hasReplicated(node, Math.min(catchUpIndex, log.lastIndex() - log.lastIndex() / 10));
  }

  private boolean hasReplicated(NodeId node, long index) {
    Progress progress = followers.get(node);
    return progress != null && progress.matchIndex >= Math.max(1, index);
  }

  /** Returns whether {@code node} has replicated the leader's entire log. */
  boolean hasAll(NodeId node) {
    Progress progress = followers.get(node);
    return progress != null && progress.matchIndex == log.lastIndex();
  }

  /**
   * Returns the responsive voter with the highest match index, or null if no voter is responsive.
   */
  @Nullable NodeId mostUpToDateVoter() {
    return followers.values().stream()
        .filter(progress -> progress.counts && isRecentlyActive(progress.follower))
        .max(Comparator.comparingLong(progress -> progress.matchIndex))
        .map(progress -> progress.follower)
        .orElse(null);
  }

  /** Starts a leadership transfer to the most up-to-date responsive voter, if there is one. */
  void beginLeadershipTransfer() {
    members.beginTransferTo(mostUpToDateVoter());
  }

  /** Steps down and tells {@code successor} to start an election immediately. */
  void transferLeadership(NodeId successor) {
    var message = new RaftMessage.MadeWay(replica.term(), successor);
    followers.keySet().forEach(follower -> replica.send(follower, message));
    replica.becomeFollower(replica.term(), null);
  }

  /**
   * Sends a follower the entries from its next index to {@code lastIndex}. If that range is empty,
   * the request serves as a heartbeat and carries the commit index.
   */
  void send(Progress progress, long lastIndex) {
    replica.send(progress.follower, request(progress.nextIndex, lastIndex));
    progress.onSent(lastIndex, replica.commitIndex());
  }

  /** Builds an append request with the entries between two log indexes, both inclusive. */
  private RaftMessage request(long from, long to) {
    return new RaftMessage.AppendRequest(
        replica.term(),
        from - 1,
        log.termAt(from - 1),
        log.slice(from, to),
        replica.commitIndex(),
        reads.round());
  }
}
