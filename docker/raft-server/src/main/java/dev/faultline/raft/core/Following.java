package dev.faultline.raft.core;

import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Rule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The follower side of log replication (paper, section 5.3 and figure 2).
 *
 * <p>Acknowledgements are not queued. They are computed when a disk write completes, as the highest
 * index that is known to match the leader of the <em>current</em> term and is <em>currently</em>
 * durable. One response therefore covers many requests, and never acknowledges entries or a term
 * that have since been replaced.
 */
final class Following {

  private final Replica replica;
  private final AppendReorderBuffer reorderBuffer;

  /** The term to which the fields below apply. */
  private long term;

  private @Nullable NodeId leader;

  /**
   * The highest index up to which this log is known to match the leader's, whether durable or not.
   */
  private long verifiedIndex;

  private long acknowledgedIndex;

  /** The highest index that is known to be durable on the leader. */
  private long leaderStoredIndex;

  private long latestRound;

  /** The latest heartbeat round that was answered. Only a commit index update repeats a round. */
  private long answeredRound;

  private boolean responseDue;

  Following(Replica replica) {
    this.replica = replica;
    this.reorderBuffer = new AppendReorderBuffer(replica.config().maxHeldBytes());
  }

  void onAppendRequest(NodeId from, RaftMessage.AppendRequest request) {
    if (replica.role() == Role.LEADER) {
      throw new IllegalStateException(
          "two leaders in term " + replica.term() + ": " + replica.self() + " and " + from);
    }
    followLeader(from, request.round());
    if (!follows(request)) {
      if (request.prevLogIndex() > replica.log.lastIndex()) {
        reorderBuffer.add(request);
      }
      reject(from, request);
      return;
    }
    accept(request);
    RaftMessage.AppendRequest next;
    while ((next = reorderBuffer.poll(replica.log.lastIndex())) != null) {
      if (follows(next)) {
        accept(next);
      }
    }
  }

  /** Appends the entries of a request that matches this log, and advances the commit index. */
  private void accept(RaftMessage.AppendRequest request) {
    appendNew(request.entries());
    long lastMatching = request.prevLogIndex() + request.entries().size();
    long lastIndex = replica.log.lastIndex();
    verifiedIndex =
        Math.max(
            verifiedIndex, replica.keeps(Rule.ACKNOWLEDGE_ONLY_MATCHED) ? lastMatching : lastIndex);
    replica.commitTo(
        Math.min(
            request.commitIndex(),
            replica.keeps(Rule.COMMIT_ONLY_MATCHED) ? lastMatching : lastIndex));
    boolean opensRound = request.entries().isEmpty() && request.round() > answeredRound;
    boolean isRetransmission =
        !request.entries().isEmpty() && lastMatching <= replica.durability.durableIndex();
    responseDue |= opensRound || isRetransmission;
  }

  /** Returns whether the request's previous entry matches this log (the consistency check). */
  private boolean follows(RaftMessage.AppendRequest request) {
    RaftLog log = replica.log;
    long previous = request.prevLogIndex();
    // Compacted entries were committed, so every later leader has them too.
    return previous < log.previousIndex()
        || (log.hasTermAt(previous)
            && (log.termAt(previous) == request.prevLogTerm()
                || !replica.keeps(Rule.MATCH_PREVIOUS_ENTRY)));
  }

  void onLeaderPersisted(NodeId from, long index) {
    if (from.equals(leader) && term == replica.term()) {
      leaderStoredIndex = Math.max(leaderStoredIndex, index);
    }
  }

  /**
   * Records that a snapshot up to {@code index} was installed. Its entries are committed, so they
   * match the leader's log.
   */
  void onSnapshotInstalled(long index) {
    if (term == replica.term()) {
      verifiedIndex = Math.max(verifiedIndex, index);
    }
  }

  private void followLeader(NodeId from, long round) {
    replica.becomeFollower(replica.term(), from);
    replica.recordLeaderContact();
    replica.resetElectionTimer();
    if (term != replica.term()) {
      term = replica.term();
      leader = from;
      verifiedIndex = 0;
      acknowledgedIndex = 0;
      leaderStoredIndex = 0;
      latestRound = 0;
      answeredRound = -1;
      responseDue = false;
      reorderBuffer.clear();
    }
    latestRound = Math.max(latestRound, round);
  }

  /**
   * Rejects a request, with a hint of where the logs may diverge: the first index of the
   * conflicting term.
   */
  private void reject(NodeId from, RaftMessage.AppendRequest request) {
    RaftLog log = replica.log;
    long conflictTerm = 0;
    long conflictIndex = log.lastIndex() + 1;
    if (request.prevLogIndex() <= log.lastIndex()) {
      conflictTerm = log.termAt(request.prevLogIndex());
      conflictIndex = log.firstIndexOfTermAtLeast(conflictTerm);
    }
    replica.sendOnceHardStateIsDurable(
        from,
        new RaftMessage.AppendResponse(
            replica.term(), false, 0, conflictTerm, conflictIndex, request.round()));
  }

  /**
   * Appends the entries that the log lacks. The log is truncated only at a conflicting entry,
   * because a stale request must not remove entries that a newer one appended.
   */
  private void appendNew(List<Entry> entries) {
    RaftLog log = replica.log;
    boolean changed = false;
    for (Entry entry : entries) {
      if (entry.index() <= log.previousIndex()
          || (log.matches(entry.index(), entry.term())
              && replica.keeps(Rule.TRUNCATE_ONLY_ON_CONFLICT))) {
        continue;
      }
      if (entry.index() <= log.lastIndex()) {
        truncateFrom(entry);
      }
      if (!changed) {
        replica.durability.logChangedFrom(entry.index());
        changed = true;
      }
      log.append(entry);
    }
  }

  private void truncateFrom(Entry entry) {
    RaftLog log = replica.log;
    long immutableIndex = Math.max(replica.commitIndex(), verifiedIndex);
    if (entry.index() <= immutableIndex && log.termAt(entry.index()) != entry.term()) {
      throw new IllegalStateException(
          "entry %d of term %d conflicts with one of term %d that is %s"
              .formatted(
                  entry.index(),
                  entry.term(),
                  log.termAt(entry.index()),
                  entry.index() <= replica.commitIndex() ? "committed" : "from the same leader"));
    }
    log.truncateFrom(entry.index());
  }

  /**
   * Sends an append response if one is due, after committing the entries known to be on a quorum.
   */
  void acknowledge() {
    NodeId to = leader;
    if (to == null || term != replica.term() || !replica.durability.isHardStateDurable()) {
      return;
    }
    long matchIndex =
        replica.keeps(Rule.ACKNOWLEDGE_WHEN_WRITTEN)
            ? Math.min(verifiedIndex, replica.durability.durableIndex())
            : verifiedIndex;
    commitWithLeader(to, Math.min(matchIndex, leaderStoredIndex));
    if (responseDue || matchIndex > acknowledgedIndex) {
      responseDue = false;
      answeredRound = latestRound;
      acknowledgedIndex = Math.max(acknowledgedIndex, matchIndex);
      replica.send(to, new RaftMessage.AppendResponse(term, true, matchIndex, 0, 0, latestRound));
    }
  }

  /**
   * Commits the entries that are durable on both the leader and this node, if the two form a
   * majority. This saves the clients of this node a round trip to the leader.
   */
  private void commitWithLeader(NodeId leaderId, long index) {
    if (index > replica.commitIndex()
        && replica.quorum() == 2
        && replica.counts(leaderId)
        && replica.counts(replica.self())
        && replica.mayCommit(index)) {
      replica.commitTo(index);
    }
  }
}
