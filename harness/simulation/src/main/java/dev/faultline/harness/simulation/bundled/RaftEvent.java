package dev.faultline.harness.simulation.bundled;

import dev.faultline.harness.system.NodeEvent;
import dev.faultline.raft.core.RaftMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A trace event of the Raft protocol on a simulated node. */
public sealed interface RaftEvent extends NodeEvent {

  /**
   * The position of the last entry in a log, which voters compare.
   *
   * @param term the term of the last entry
   * @param index the index of the last entry
   */
  record LogEnd(long term, long index) implements Comparable<LogEnd> {

    /** Returns the last log position that a candidate reports in its vote request. */
    static LogEnd of(RaftMessage.VoteRequest candidate) {
      return new LogEnd(candidate.lastLogTerm(), candidate.lastLogIndex());
    }

    /**
     * Compares as in section 5.4.1 of the Raft paper: the greater position is the more up-to-date
     * one.
     */
    @Override
    public int compareTo(LogEnd other) {
      return term == other.term ? Long.compare(index, other.index) : Long.compare(term, other.term);
    }

    @Override
    public String toString() {
      return index == 0 ? "nothing" : "entry " + index + " of term " + term;
    }
  }

  /**
   * The node voted for a candidate, which may be itself.
   *
   * @param voterLogEnd the end of its log when it decided
   * @param candidateLogEnd the end of the candidate's log when it requested the vote
   */
  record Voted(
      long nanos,
      String node,
      long term,
      String candidate,
      LogEnd voterLogEnd,
      LogEnd candidateLogEnd)
      implements RaftEvent {}

  /** The node granted a candidate its pre-vote for {@code term}. */
  record PreVoted(long nanos, String node, long term, String candidate) implements RaftEvent {}

  /** The node became leader of a term with the votes of {@code voters}. */
  record BecameLeader(long nanos, String node, long term, List<String> voters)
      implements RaftEvent {}

  /** The node appended an entry to its log. */
  record Appended(long nanos, String node, LogEntry entry) implements RaftEvent {}

  /**
   * The node truncated its log to replace conflicting entries.
   *
   * @param leader the leader that it follows, or null if it knows none
   */
  record Truncated(long nanos, String node, List<LogEntry> lost, @Nullable String leader)
      implements RaftEvent {}

  /**
   * The node committed entries as leader.
   *
   * @param storedOn the nodes that have stored them durably
   */
  record Committed(long nanos, String node, List<LogEntry> entries, List<String> storedOn)
      implements RaftEvent {}

  /**
   * The latest membership configuration in the node's log changed.
   *
   * @param index the entry that introduced it, or 0 for the initial configuration
   * @param members the members' names, with non-voters marked
   */
  record MembershipChanged(long nanos, String node, long index, String members)
      implements RaftEvent {}

  /** The node, as leader, received a request to remove itself. */
  record SelfRemovalRequested(long nanos, String node) implements RaftEvent {}

  /** The node asked {@code leader} for a read index. */
  record RequestedReadIndex(long nanos, String node, String leader, long token)
      implements RaftEvent {}

  /** The node acknowledged a command to a client before applying it. */
  record AcknowledgedEarly(long nanos, String node, LogEntry entry) implements RaftEvent {}

  /**
   * The node, as leader, sent a read index that allows another node to serve a read.
   *
   * @param reader the node that serves the read
   * @param token the reader's ID for the read
   * @param index the index up to which the reader must apply the log first
   * @param confirmed whether a majority has acknowledged a heartbeat round that began after the
   *     request
   */
  record AllowedRead(
      long nanos, String node, String reader, long token, long index, boolean confirmed)
      implements RaftEvent {}
}
