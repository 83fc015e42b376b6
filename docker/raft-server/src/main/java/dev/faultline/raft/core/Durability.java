package dev.faultline.raft.core;

import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Rule;
import dev.faultline.raft.core.RaftProtocol.HardState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a node's in-flight disk writes, and how much of its log and hard state is durable.
 *
 * <p>Writes complete in order, so one sequence number identifies all completed writes. Each write
 * records the last log index that it makes durable. If entries are replaced while a write is in
 * flight, that index is <em>clipped</em> to the last entry that was not replaced. Otherwise,
 * completing the write of entry 7 of term 2 would mark as durable the entry 7 of term 3 that
 * replaced it and is not yet written. This is the ABA race that etcd/raft describes at {@code
 * newStorageAppendRespMsg}.
 */
final class Durability {

  /** The value of {@code dirtyFrom} when no log change is waiting to be flushed. */
  private static final long CLEAN = Long.MAX_VALUE;

  private static final class Write {
    final long sequence;
    long lastIndex;

    Write(long sequence, long lastIndex) {
      this.sequence = sequence;
      this.lastIndex = lastIndex;
    }
  }

  private final NodePolicy policy;
  private final Deque<Write> inFlight = new ArrayDeque<>();
  private long durableIndex;

  /** The sequence number of the last write that was requested. */
  private long issuedSequence;

  private long persistedSequence;
  private long hardStateSequence;
  private boolean hardStateDirty;

  /** The lowest log index that has changed since the last flush. */
  private long dirtyFrom = CLEAN;

  private @Nullable Snapshot newSnapshot;

  Durability(NodePolicy policy, long durableIndex) {
    this.policy = policy;
    this.durableIndex = durableIndex;
  }

  long durableIndex() {
    return durableIndex;
  }

  boolean isHardStateDurable() {
    return !hardStateDirty && hardStateSequence <= persistedSequence;
  }

  /** Returns the sequence number of the write that makes the current term and vote durable. */
  long hardStateSequence() {
    return hardStateDirty ? issuedSequence + 1 : hardStateSequence;
  }

  boolean isPersisted(long sequence) {
    return sequence <= persistedSequence;
  }

  void hardStateChanged() {
    hardStateDirty = true;
  }

  void logChangedFrom(long index) {
    dirtyFrom = Math.min(dirtyFrom, index);
    durableIndex = Math.min(durableIndex, index - 1);
    Write newest = inFlight.peekLast();
    if (newest != null && newest.lastIndex >= index && policy.keeps(Rule.CLIP_REPLACED_WRITES)) {
      inFlight.forEach(write -> write.lastIndex = Math.min(write.lastIndex, index - 1));
    }
  }

  void onSnapshotInstalled(Snapshot snapshot, long commitIndex) {
    logChangedFrom(commitIndex + 1);
    dirtyFrom = CLEAN;
    newSnapshot = snapshot;
  }

  /** Returns a write of all changes since the last call, or null if there are none. */
  Effect.@Nullable Persist flush(HardState hardState, RaftLog log) {
    if (!hardStateDirty && dirtyFrom == CLEAN && newSnapshot == null) {
      return null;
    }
    issuedSequence++;
    inFlight.addLast(new Write(issuedSequence, log.lastIndex()));
    Effect.Persist persist =
        new Effect.Persist(
            issuedSequence,
            hardStateDirty ? hardState : null,
            newSnapshot,
            dirtyFrom == CLEAN ? List.of() : log.slice(dirtyFrom, log.lastIndex()));
    if (hardStateDirty) {
      hardStateSequence = issuedSequence;
    }
    hardStateDirty = false;
    dirtyFrom = CLEAN;
    newSnapshot = null;
    return persist;
  }

  void onPersisted(long sequence) {
    if (sequence > issuedSequence) {
      throw new IllegalStateException(
          "write " + sequence + " is done, but the last one asked for was " + issuedSequence);
    }
    persistedSequence = Math.max(persistedSequence, sequence);
    while (!inFlight.isEmpty() && inFlight.getFirst().sequence <= sequence) {
      durableIndex = Math.max(durableIndex, inFlight.removeFirst().lastIndex);
    }
  }
}
