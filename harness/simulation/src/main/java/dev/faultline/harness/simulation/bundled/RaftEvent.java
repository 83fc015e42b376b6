package dev.faultline.harness.simulation.bundled;

import dev.faultline.harness.system.NodeEvent;
import dev.faultline.raft.core.RaftMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Something that a simulated node does because it speaks Raft. */
public sealed interface RaftEvent extends NodeEvent {

  /**
   * The last place in a log, by which votes are given.
   *
   * @param term the term of the last entry
   * @param index its index
   */
  record LogEnd(long term, long index) implements Comparable<LogEnd> {

    /** Returns what a candidate says that its log ends with. */
    static LogEnd of(RaftMessage.VoteRequest candidate) {
      return new LogEnd(candidate.lastLogTerm(), candidate.lastLogIndex());
    }

    /** Compares as section 5.4.1 of Raft's paper does: the larger one is more up to date. */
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
   * The node told a candidate, or itself, that it votes for it.
   *
   * @param own the end of its log when it decided so
   * @param candidates the end of the candidate's log, when it asked
   */
  record Voted(long nanos, String node, long term, String candidate, LogEnd own, LogEnd candidates)
      implements RaftEvent {}

  /** The node told a candidate that it would vote for it in {@code term}. */
  record PreVoted(long nanos, String node, long term, String candidate) implements RaftEvent {}

  /** The node began to lead a term, by the votes of {@code voters}. */
  record Led(long nanos, String node, long term, List<String> voters) implements RaftEvent {}

  /** The node put an entry into its log. */
  record Appended(long nanos, String node, LogEntry entry) implements RaftEvent {}

  /**
   * The node threw the end of its log away, to take other entries in place of those.
   *
   * @param leader the leader that it follows; null if it knows none
   */
  record Cut(long nanos, String node, List<LogEntry> lost, @Nullable String leader)
      implements RaftEvent {}

  /**
   * The node, as a leader, committed entries.
   *
   * @param holders the nodes that have them on their disks
   */
  record Committed(long nanos, String node, List<LogEntry> entries, List<String> holders)
      implements RaftEvent {}

  /**
   * The node's log has come to name other members.
   *
   * @param index the entry that has brought them; 0 for those that the cluster began with
   * @param members their names, and who of them has no vote
   */
  record HasMembers(long nanos, String node, long index, String members) implements RaftEvent {}

  /** The node, as a leader, was asked to remove itself. */
  record AskedToLeave(long nanos, String node) implements RaftEvent {}

  /** The node asked {@code leader} up to where it has to apply before it answers a read. */
  record AskedRead(long nanos, String node, String leader, long token) implements RaftEvent {}

  /** The node told a client that a command is done which it has not applied. */
  record AnsweredEarly(long nanos, String node, LogEntry entry) implements RaftEvent {}

  /**
   * The node, as a leader, let another one answer a read.
   *
   * @param reader the other one
   * @param token the number that the other one has for the read
   * @param index up to where that has to have applied the log first
   * @param confirmed whether a majority has followed it in a round that began after it was asked
   */
  record AllowedRead(
      long nanos, String node, String reader, long token, long index, boolean confirmed)
      implements RaftEvent {}
}
