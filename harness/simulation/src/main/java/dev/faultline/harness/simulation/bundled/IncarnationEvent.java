package dev.faultline.harness.simulation.bundled;

import dev.faultline.harness.system.NodeEvent;
import java.util.List;

/** A trace event of a node of the bundled server that is independent of the consensus protocol. */
public sealed interface IncarnationEvent extends NodeEvent {

  /**
   * The node recovered its state from disk before it {@linkplain NodeEvent.Started started}.
   *
   * @param snapshotIndex the last index that its snapshot covers, or 0 if it has none
   * @param lostEntries the entries of the previous incarnation's log that are now missing
   * @param incarnation the incarnation number that the node believes it has
   */
  record Recovered(
      long nanos, String node, long snapshotIndex, List<LogEntry> lostEntries, long incarnation)
      implements IncarnationEvent {}

  /**
   * The node applied an entry that it considers committed.
   *
   * @param duplicate whether the entry was ignored because the client's proposal had already been
   *     applied
   */
  record Applied(long nanos, String node, LogEntry entry, boolean duplicate)
      implements IncarnationEvent {}

  /**
   * The node crashed or violated an invariant in the step in which it received {@code message}.
   *
   * @param responses the messages that it was about to send to {@code peer} in that step
   */
  record FailedOnMessage(
      long nanos, String node, String peer, Object message, List<Object> responses)
      implements IncarnationEvent {}

  /** The node found that a lease had expired, and proposed revoking it. */
  record ProposedLeaseExpiry(long nanos, String node, long lease) implements IncarnationEvent {}

  /** The node's state machine threw an exception while applying the command at {@code index}. */
  record ApplyFailed(long nanos, String node, long index, String command)
      implements IncarnationEvent {}

  /**
   * The node began to serve a read for one of its clients.
   *
   * @param isLeader whether it considered itself the leader of {@code term}
   * @param index the read index, up to which it had to apply the log
   * @param confirmed whether it had heard from a majority, or from its leader, since the client's
   *     request
   */
  record ServedRead(
      long nanos, String node, boolean isLeader, long term, long index, boolean confirmed)
      implements IncarnationEvent {}

  /**
   * The node forwarded a client's proposal to {@code peer}, which it considers the leader.
   *
   * @param proposal the proposal, which has no log index yet
   */
  record Forwarded(long nanos, String node, String peer, LogEntry proposal)
      implements IncarnationEvent {}

  /** The node synced its writes. {@code files} lists the files on its disk, in order. */
  record Synced(long nanos, String node, List<String> files) implements IncarnationEvent {}

  /** The node persisted its own snapshot, which replaces its log up to {@code index}. */
  record SavedSnapshot(long nanos, String node, long index) implements IncarnationEvent {}

  /** The node found that a peer needs a snapshot, and sends the one at {@code index}. */
  record SentSnapshot(long nanos, String node, String peer, long index)
      implements IncarnationEvent {}

  /**
   * The node sent a chunk of its snapshot at {@code index}.
   *
   * @param transferId the ID that all chunks of one transfer share
   * @param hash a hash of the chunk, which reveals whether a retransmission had different contents
   */
  record SentSnapshotChunk(
      long nanos, String node, String peer, long transferId, long index, int chunk, int hash)
      implements IncarnationEvent {}

  /** The node requested the next snapshot chunk from {@code peer}. */
  record RequestedSnapshotChunk(long nanos, String node, String peer, long transferId, int chunk)
      implements IncarnationEvent {}

  /** The node installed another node's snapshot, replacing its log and its state machine. */
  record InstalledSnapshot(long nanos, String node, long index, long commitIndex)
      implements IncarnationEvent {}

  /** The node ignored another node's snapshot because it had already caught up. */
  record IgnoredSnapshot(long nanos, String node, long index, long commitIndex)
      implements IncarnationEvent {}
}
