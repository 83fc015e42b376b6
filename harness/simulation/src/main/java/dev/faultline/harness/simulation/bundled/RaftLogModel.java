package dev.faultline.harness.simulation.bundled;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.MemberChange;
import dev.faultline.raft.core.RaftProtocol.HardState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The invariant checker's model of one node's Raft log, term and vote. It tracks both their
 * in-memory state and how much of them is durable.
 */
final class RaftLogModel {

  /**
   * A sequence of log entries with a cumulative hash at each index, so that two logs can be
   * compared in constant time.
   */
  static final class Entries {

    private static final long HASH_MULTIPLIER = 0x9E3779B97F4A7C15L;

    private long[] hashes = new long[64];
    private Entry[] entries = new Entry[64];
    private int lastIndex;

    /** The membership configurations that these entries introduce, in order. */
    private final List<Configuration> configurations = new ArrayList<>();

    long lastIndex() {
      return lastIndex;
    }

    /** Returns the latest configuration in the log, or {@code initial} if there is none. */
    Configuration members(Configuration initial) {
      return configurations.isEmpty() ? initial : configurations.getLast();
    }

    /**
     * Returns the latest configuration at or before {@code index}, or {@code initial} if there is
     * none.
     */
    Configuration membersAt(long index, Configuration initial) {
      for (Configuration configuration : configurations.reversed()) {
        if (configuration.index() <= index) {
          return configuration;
        }
      }
      return initial;
    }

    /** Returns the hash of all entries up to {@code index}. */
    long hash(long index) {
      return hashes[(int) index];
    }

    /** Returns the term of the entry at {@code index}, or 0 for index 0. */
    long termAt(long index) {
      return index == 0 ? 0 : entries[(int) index].term();
    }

    /** Returns the existing entries from {@code first} to {@code last}, inclusive. */
    List<Entry> range(long first, long last) {
      int end = (int) Math.min(last, lastIndex) + 1;
      return List.of(Arrays.copyOfRange(entries, (int) Math.min(first, end), end));
    }

    /** Returns whether {@code other} has the same entries up to {@code index}. */
    boolean matchesUpTo(Entries other, long index) {
      return index <= lastIndex && index <= other.lastIndex && hash(index) == other.hash(index);
    }

    /** Returns the length of the common prefix with {@code other}, limited to {@code limit}. */
    long commonPrefixLength(Entries other, long limit) {
      long low = 0;
      long high = Math.min(limit, Math.min(lastIndex, other.lastIndex));
      while (low < high) {
        long middle = (low + high + 1) >>> 1;
        if (matchesUpTo(other, middle)) {
          low = middle;
        } else {
          high = middle - 1;
        }
      }
      return low;
    }

    /** Replaces all entries with those of {@code other} up to {@code index}. */
    private void resetTo(Entries other, long index) {
      truncateAfter((int) commonPrefixLength(other, index));
      extend(other, index);
    }

    /** Appends the entries of {@code other} up to {@code index} that this log lacks. */
    void extend(Entries other, long index) {
      while (lastIndex < index) {
        add(other.hash(lastIndex + 1L), other.entries[lastIndex + 1]);
      }
    }

    /** Stores {@code entry} at its index, and truncates all later entries. */
    private void put(Entry entry) {
      truncateAfter((int) entry.index() - 1);
      add(hash(hash(lastIndex), entry), entry);
    }

    private void truncateAfter(int index) {
      lastIndex = index;
      while (!configurations.isEmpty() && configurations.getLast().index() > index) {
        configurations.removeLast();
      }
    }

    private void add(long cumulativeHash, Entry entry) {
      if (++lastIndex == hashes.length) {
        hashes = Arrays.copyOf(hashes, 2 * lastIndex);
        entries = Arrays.copyOf(entries, 2 * lastIndex);
      }
      hashes[lastIndex] = cumulativeHash;
      entries[lastIndex] = entry;
      Configuration introduced = MemberChange.configurationOf(entry);
      if (introduced != null) {
        configurations.add(introduced);
      }
    }

    private static long hash(long previousHash, Entry entry) {
      long hash = (previousHash ^ entry.term()) * HASH_MULTIPLIER;
      if (entry.payload() instanceof Payload.Command(ProposalId id, byte[] command)) {
        hash = (hash ^ id.origin().hashCode()) * HASH_MULTIPLIER;
        hash = (hash ^ id.incarnation()) * HASH_MULTIPLIER;
        hash = (hash ^ id.sequence()) * HASH_MULTIPLIER;
        hash = (hash ^ Arrays.hashCode(command)) * HASH_MULTIPLIER;
      }
      return hash ^ (hash >>> Integer.SIZE);
    }
  }

  final Entries entries = new Entries();
  private long lastTerm;

  /** The index of the first entry of the last term. */
  private long lastTermStartIndex;

  private long durableIndex;

  /** The node's commit index. */
  private long committedIndex;

  /** The durable index just before durable entries were last overwritten. */
  private long overwrittenIndex;

  /** The index up to which the sync in progress makes the log durable. */
  private long syncingIndex;

  private boolean writingSnapshot;

  /**
   * The cumulative hashes of the logs that a crash may leave on disk: the durable log, and every
   * version written since.
   */
  private final List<Long> recoverableHashes = new ArrayList<>();

  /**
   * The terms and votes that a crash may leave on disk. The last one is the node's in-memory state.
   */
  private final List<HardState> recoverableStates = new ArrayList<>();

  /**
   * How many elements of {@code recoverableHashes} and {@code recoverableStates} become obsolete
   * when the sync in progress completes.
   */
  private int hashesBeforeSync;

  private int statesBeforeSync;

  /** The highest index that the log has had in this or any earlier incarnation. */
  private long highestIndex;

  /**
   * The last index of the log segment that was being written when {@link #compactedIndex} was set.
   */
  private long segmentEndIndex;

  /**
   * The indexes of the last three compactions that rotated the segment, most recent first. Entries
   * up to {@code durablyDeletedIndex} are no longer on disk.
   */
  private long compactedIndex;

  private long deletedIndex;
  private long durablyDeletedIndex;

  /**
   * Creates the model of a node that starts from {@code boot}, all of which is durable.
   *
   * @param committed the committed entries, which supply those that a snapshot covers
   */
  RaftLogModel(BootState boot, Entries committed) {
    recoverableStates.add((HardState) boot.state());
    Snapshot snapshot = boot.snapshot();
    if (snapshot != null) {
      long first = boot.log().isEmpty() ? Long.MAX_VALUE : boot.log().getFirst().index();
      resetTo(Math.min(snapshot.index(), first - 1), snapshot.term(), committed);
    }
    put(boot.log());
    durableIndex = lastIndex();
    highestIndex = lastIndex();
    recoverableHashes.clear();
    recoverableHashes.add(entries.hash(lastIndex()));
  }

  /** Carries over state from {@code before}, the previous incarnation's log on the same disk. */
  void inheritFrom(RaftLogModel before) {
    highestIndex = Math.max(highestIndex, before.highestIndex);
  }

  /**
   * Replaces the log with the committed entries up to {@code index}, the last of which has {@code
   * term}.
   */
  private void resetTo(long index, long term, Entries committed) {
    entries.resetTo(committed, index);
    lastTerm = term;
    lastTermStartIndex = index;
    recoverableHashes.add(entries.hash(index));
  }

  long lastIndex() {
    return entries.lastIndex();
  }

  /** Returns the entries from {@code index} on. */
  List<Entry> entriesFrom(long index) {
    return entries.range(index, lastIndex());
  }

  /** Returns the term of the last entry, or 0 if there is none. */
  long lastTerm() {
    return lastTerm;
  }

  /**
   * Returns the index at which {@code term} begins. It must be the term of the last entry or a
   * later one.
   */
  long termStartIndex(long term) {
    return lastTerm == term ? lastTermStartIndex : lastIndex() + 1;
  }

  long committedIndex() {
    return committedIndex;
  }

  void setCommittedIndex(long index) {
    committedIndex = index;
  }

  /** Returns the highest index up to which the current in-memory log is durable. */
  long durableIndex() {
    return durableIndex;
  }

  /**
   * Returns whether the disk held an entry at {@code index} that has since been overwritten in
   * memory.
   */
  boolean wasOverwritten(long index) {
    return index > durableIndex && index <= overwrittenIndex;
  }

  /** Returns whether this node has durably stored {@code log} up to {@code index}. */
  boolean hasOnDisk(Entries log, long index) {
    return durableIndex >= index && entries.matchesUpTo(log, index);
  }

  /** Returns the in-memory term and vote. */
  HardState state() {
    return recoverableStates.getLast();
  }

  HardState durableState() {
    return recoverableStates.getFirst();
  }

  /**
   * Returns whether {@code recovered} is a legal state after a crash: it has everything that was
   * durable, and nothing that had been durably replaced.
   */
  boolean isValidRecovery(RaftLogModel recovered) {
    return recoverableHashes.contains(recovered.entries.hash(recovered.lastIndex()))
        && recoverableStates.contains(recovered.state());
  }

  /** Returns whether the node is writing a snapshot to disk, or was when it crashed. */
  boolean writingSnapshot() {
    return writingSnapshot;
  }

  void writingSnapshot(boolean isWriting) {
    writingSnapshot = isWriting;
  }

  /**
   * Records that the node has compacted its log up to {@code index}. The node then starts a new
   * segment file, and deletes segments with only compacted entries. Those deletions become durable
   * at the next such compaction.
   */
  void recordCompaction(long index) {
    if (index >= segmentEndIndex) {
      durablyDeletedIndex = deletedIndex;
      deletedIndex = compactedIndex;
      compactedIndex = index;
      segmentEndIndex = highestIndex;
    }
  }

  /** Returns the highest index that is certain to be gone from all log files. */
  long durablyDeletedIndex() {
    return durablyDeletedIndex;
  }

  /**
   * Applies a write that the node has requested.
   *
   * @param committed the committed entries, which supply those that a snapshot covers
   */
  void write(Effect.Persist persist, Entries committed) {
    if (persist.state() != null) {
      recoverableStates.add((HardState) persist.state());
    }
    Snapshot snapshot = persist.snapshot();
    if (snapshot != null) {
      // Only the durable entries that match the snapshot remain valid.
      markOverwrittenFrom(entries.commonPrefixLength(committed, snapshot.index()) + 1);
      resetTo(snapshot.index(), snapshot.term(), committed);
    }
    if (!persist.entries().isEmpty()) {
      markOverwrittenFrom(persist.entries().getFirst().index());
      put(persist.entries());
    }
    highestIndex = Math.max(highestIndex, lastIndex());
  }

  /**
   * Marks the entries from {@code index} on as not durable. A sync in progress does not cover their
   * replacements.
   */
  private void markOverwrittenFrom(long index) {
    if (index <= durableIndex) {
      overwrittenIndex = durableIndex;
    }
    durableIndex = Math.min(durableIndex, index - 1);
    syncingIndex = Math.min(syncingIndex, index - 1);
  }

  /**
   * Stores each entry at its index, truncating later ones, and records each resulting log as one
   * that a crash may leave.
   */
  private void put(List<Entry> added) {
    for (Entry entry : added) {
      entries.put(entry);
      recoverableHashes.add(entries.hash(entry.index()));
      if (entry.term() != lastTerm) {
        lastTerm = entry.term();
        lastTermStartIndex = entry.index();
      }
    }
  }

  /** Records the start of a sync, which covers everything written so far. */
  void onSyncStart() {
    syncingIndex = lastIndex();
    hashesBeforeSync = recoverableHashes.size() - 1;
    statesBeforeSync = recoverableStates.size() - 1;
  }

  /** Records that the sync in progress has completed. */
  void onSyncEnd() {
    durableIndex = Math.max(durableIndex, syncingIndex);
    recoverableHashes.subList(0, hashesBeforeSync).clear();
    recoverableStates.subList(0, statesBeforeSync).clear();
    hashesBeforeSync = 0;
    statesBeforeSync = 0;
  }
}
