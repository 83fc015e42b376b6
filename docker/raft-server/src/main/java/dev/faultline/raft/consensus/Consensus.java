package dev.faultline.raft.consensus;

import dev.faultline.raft.consensus.BootState.DurableState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Protocol.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The consensus protocol state machine of one node, which maps {@link Input}s to {@link Effect}s.
 * Implementations are deterministic and confined to one thread.
 */
public interface Consensus {

  /**
   * Processes the inputs in order as one step, and returns the effects that the caller must
   * execute.
   *
   * @param entropy 64 random bits; the only source of jitter
   * @throws IllegalStateException if an invariant is violated; the node must then stop
   */
  List<Effect> step(List<Input> inputs, long nowNanos, long entropy);

  /**
   * Returns the time at which the next {@link Input.Tick} is due. An early tick is harmless. A late
   * one delays elections, heartbeats and timeouts.
   */
  long nextDeadlineNanos();

  /**
   * Returns a snapshot that covers all applied entries. The default returns null, which means that
   * the protocol keeps its whole log and never receives an {@link Input.Compact} or an {@link
   * Input.SnapshotReceived}.
   */
  default @Nullable Snapshot snapshot(Iterable<byte[]> contents) {
    return null;
  }

  ConsensusStatus status();

  sealed interface Input {

    record Tick() implements Input {}

    record Receive(NodeId from, Message message) implements Input {}

    /**
     * A command proposed by a client, which may be a {@link MemberChange}. Sequence numbers are
     * consecutive and start at 1 in each incarnation.
     */
    @SuppressWarnings("ArrayRecordComponent") // Opaque bytes, never compared.
    record Propose(long sequence, byte[] command) implements Input {}

    /** A request for a linearizable read. Tokens are unique within an incarnation. */
    record Read(long token) implements Input {}

    /**
     * Reports that all writes up to and including the {@link Effect.Persist} with this sequence
     * number are durable.
     */
    record Persisted(long sequence) implements Input {}

    /**
     * Allows the entries up to {@code index} to be discarded, because a durable snapshot covers
     * them.
     *
     * @param retentionCutoff the index up to which entries should not be retained even for lagging
     *     followers, because sending another snapshot is cheaper
     */
    record Compact(long index, long retentionCutoff) implements Input {}

    /**
     * Delivers a snapshot from another node. It may be stale: this node may already be further
     * ahead.
     */
    record SnapshotReceived(Snapshot snapshot) implements Input {}

    /**
     * Announces that this node is about to shut down. A leader transfers its leadership if it can.
     */
    record TransferLeadership() implements Input {}
  }

  /** An action that the host of the protocol must execute. Effects must be executed in order. */
  sealed interface Effect {

    /**
     * Sends a message, which may be lost, delayed or duplicated. Any state that the message reports
     * as durable is already on disk.
     */
    record Send(NodeId to, Message message) implements Effect {}

    /**
     * Requests a durable write. The host must perform writes in order and report completion with
     * {@link Input.Persisted}. Until then the protocol withholds everything that depends on the
     * write.
     *
     * @param state the new durable state, or null if it is unchanged
     * @param snapshot a snapshot that replaces the whole log and the contents of the state machine,
     *     or null
     * @param entries consecutive entries, which replace the log from the index of the first one
     *     onward
     */
    record Persist(
        long sequence,
        @Nullable DurableState state,
        @Nullable Snapshot snapshot,
        List<Entry> entries)
        implements Effect {

      public Persist {
        entries = List.copyOf(entries);
      }
    }

    /**
     * Requests that a snapshot of the applied state be sent to {@code to}, which needs entries that
     * this node has compacted. The effect repeats for as long as that is the case, and only the
     * first one starts a transfer.
     */
    record SendSnapshot(NodeId to) implements Effect {}

    /**
     * Applies a committed entry. Each entry is delivered once, in log order. A duplicate must not
     * change the state: either its proposal was applied before, or the proposing node has since
     * restarted.
     */
    record Apply(Entry entry, boolean duplicate) implements Effect {}

    /**
     * Reports that this node, as leader, has appended a command to its log. It may never be
     * committed.
     */
    record Appended(Entry entry) implements Effect {}

    /**
     * Reports that a local proposal was abandoned. If {@code definite} is true, it will never take
     * effect. Otherwise its outcome is unknown.
     */
    record ProposalDropped(long sequence, boolean definite) implements Effect {}

    /**
     * Reports that the read with this token may be served, because its read index has been applied.
     */
    record ReadReady(long token, long index) implements Effect {}

    /** Reports that the read with this token was abandoned and must not be served. */
    record ReadDropped(long token) implements Effect {}

    record RoleChanged(Role role, long term, @Nullable NodeId leader) implements Effect {}
  }

  /** The status of a node. {@code members} is the configuration as of the last applied entry. */
  record ConsensusStatus(
      NodeId self,
      Role role,
      long term,
      @Nullable NodeId leader,
      long lastLogIndex,
      long commitIndex,
      long appliedIndex,
      int pendingProposals,
      Configuration members) {}

  /**
   * The role of a node. A pre-candidate checks that it could win an election before it starts one
   * (PreVote). Not every protocol uses that role.
   */
  enum Role {
    FOLLOWER,
    PRE_CANDIDATE,
    CANDIDATE,
    LEADER
  }
}
