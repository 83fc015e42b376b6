package dev.faultline.raft.core;

import dev.faultline.raft.consensus.Configuration.Member;
import dev.faultline.raft.consensus.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The leader's replication state for one follower (paper, figure 2; thesis, section 10.2.1).
 *
 * <p>While <em>probing</em>, the leader searches for the point where the logs diverge, one request
 * at a time. While <em>replicating</em>, it pipelines a limited number of requests. Every request,
 * including a heartbeat, names the entry before {@code nextIndex} as its previous entry, so a lost
 * request is detected when the next one is rejected.
 */
final class Progress {

  /**
   * The minimum window. This many requests are harmless, and let a slightly lagging follower catch
   * up.
   */
  private static final int MIN_WINDOW = 32;

  final NodeId follower;

  /**
   * The index of the entry that added this member. It distinguishes the follower from an earlier
   * member of the same name, whose log may have been longer.
   */
  final long since;

  /**
   * The first heartbeat round sent to this member. Responses to earlier rounds are from a former
   * member.
   */
  final long firstRound;

  /** Whether the follower counts toward quorums. */
  boolean counts;

  /** Whether the follower was sent a snapshot and has not caught up since. */
  boolean isCatchingUp;

  long matchIndex;

  long nextIndex;
  boolean probing = true;
  private boolean probeInFlight;

  /** The last log index of each unacknowledged request, oldest first. */
  private final Deque<Long> inflight = new ArrayDeque<>();

  /**
   * The congestion window: the maximum number of in-flight requests with entries. Reordered
   * requests are rejected, and each rejection restarts replication. With too many requests in
   * flight, this would never end and would generate ever more requests.
   */
  private int window = Integer.MAX_VALUE;

  /** The time of the last response, or of this object's creation if there has been none. */
  long lastResponseNanos;

  boolean hasResponded;
  long ackedRound;
  private long sentCommitIndex;

  /** The last index to send immediately. Later entries may be delayed for batching. */
  private long urgentIndex;

  /** The highest index that the follower's clients are waiting for. */
  private long awaitedIndex;

  /** The highest index that the leader has reported to this follower as durable on its own disk. */
  private long sentStoredIndex;

  Progress(Member member, long firstRound, long nextIndex, long nowNanos) {
    this.follower = member.node();
    this.since = member.since();
    this.firstRound = firstRound;
    this.nextIndex = nextIndex;
    urgentIndex = nextIndex;
    lastResponseNanos = nowNanos;
  }

  boolean maySendEntries(int maxInflight) {
    return probing ? !probeInFlight : inflight.size() < Math.min(window, maxInflight);
  }

  void onSent(long lastIndex, long commitIndex) {
    sentCommitIndex = Math.max(sentCommitIndex, Math.min(commitIndex, lastIndex));
    if (probing) {
      probeInFlight = true;
    } else if (lastIndex >= nextIndex) {
      inflight.addLast(lastIndex);
      nextIndex = lastIndex + 1;
    }
  }

  /** Exempts the entries up to {@code index} from the batching delay. */
  void markUrgent(long index) {
    urgentIndex = Math.max(urgentIndex, index);
  }

  /** Records that the follower's clients are waiting for it to apply {@code index}. */
  void markAwaited(long index) {
    markUrgent(index);
    awaitedIndex = Math.max(awaitedIndex, index);
  }

  /** Returns whether the next entry should be sent immediately. */
  boolean hasUrgentEntries() {
    return nextIndex <= urgentIndex;
  }

  /**
   * Returns whether all entries up to {@code index} have been sent, or will be as soon as flow
   * control allows.
   */
  boolean isSentOrScheduled(long index) {
    return Math.max(nextIndex - 1, urgentIndex) >= index;
  }

  /**
   * Returns whether the follower's clients are waiting for a commit that the follower has not been
   * notified of and cannot infer.
   */
  boolean awaitsCommit() {
    return awaitedIndex > Math.max(sentStoredIndex, sentCommitIndex);
  }

  /**
   * Returns whether to report the leader's durable index to the follower, so that it can commit
   * entries that its clients are waiting for.
   */
  boolean needsStoredUpdate(long durableIndex) {
    return awaitsCommit() && !probing && durableIndex > Math.max(sentStoredIndex, sentCommitIndex);
  }

  void recordSentStoredIndex(long index) {
    sentStoredIndex = index;
  }

  /**
   * Returns whether the follower has entry {@code index} and was sent a commit index that covers
   * it.
   */
  boolean knowsCommitted(long index) {
    return matchIndex >= index && sentCommitIndex >= index;
  }

  boolean needsCommitUpdate(long commitIndex) {
    return !probing && Math.min(commitIndex, nextIndex - 1) > sentCommitIndex;
  }

  /**
   * Handles a successful response. Responses may be stale or duplicated, so the match index never
   * decreases.
   */
  void onAccepted(long durableMatchIndex) {
    if (durableMatchIndex > matchIndex && window < Integer.MAX_VALUE) {
      window++;
    }
    matchIndex = Math.max(matchIndex, durableMatchIndex);
    nextIndex = Math.max(nextIndex, matchIndex + 1);
    probing = false;
    while (!inflight.isEmpty() && inflight.getFirst() <= matchIndex) {
      inflight.removeFirst();
    }
  }

  /** Raises the next index to at least {@code firstIndex}, the start of the compacted log. */
  void skipTo(long firstIndex) {
    nextIndex = Math.max(nextIndex, firstIndex);
  }

  /**
   * Handles a rejection by moving the next index back and probing. A rejection that would not move
   * it back is stale and is ignored.
   */
  void onRejected(long conflictIndex, long resumeIndex) {
    if (conflictIndex >= nextIndex || nextIndex == matchIndex + 1) {
      return;
    }
    if (!probing) {
      window = Math.max(MIN_WINDOW, inflight.size() / 2);
    }
    probe(Math.max(matchIndex + 1, Math.min(resumeIndex, nextIndex - 1)), false);
  }

  /** Switches to probing at {@code index}, and forgets the pipelined requests. */
  void probe(long index, boolean isProbeSent) {
    nextIndex = index;
    probing = true;
    probeInFlight = isProbeSent;
    sentCommitIndex = Math.min(sentCommitIndex, matchIndex);
    sentStoredIndex = Math.min(sentStoredIndex, matchIndex);
    inflight.clear();
  }
}
