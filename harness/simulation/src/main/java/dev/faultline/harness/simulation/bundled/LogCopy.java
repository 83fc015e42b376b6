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
 * One node's copy of the replicated log, with its term and vote: as the node has them in memory,
 * and as far as they are on its disk.
 */
final class LogCopy {

  /**
   * Entries with one hash for each, which stands for all up to it: two logs are compared by one
   * look, however long they are.
   */
  static final class Entries {

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private long[] hashes = new long[64];
    private Entry[] entries = new Entry[64];
    private int lastIndex;

    /** Those that entries here have brought, in order. */
    private final List<Configuration> configurations = new ArrayList<>();

    long lastIndex() {
      return lastIndex;
    }

    /** Returns the members that the last entry about them has; {@code first} if there is none. */
    Configuration members(Configuration first) {
      return configurations.isEmpty() ? first : configurations.getLast();
    }

    /** Returns the members that the last entry about them up to {@code index} has. */
    Configuration membersAt(long index, Configuration first) {
      for (Configuration configuration : configurations.reversed()) {
        if (configuration.index() <= index) {
          return configuration;
        }
      }
      return first;
    }

    /** Returns the hash of all entries up to {@code index}. */
    long hash(long index) {
      return hashes[(int) index];
    }

    /** Returns the term of the entry at {@code index}; 0 before the first one. */
    long termAt(long index) {
      return index == 0 ? 0 : entries[(int) index].term();
    }

    /** Returns the entries from {@code first} to {@code last}, as far as they are there. */
    List<Entry> range(long first, long last) {
      int end = (int) Math.min(last, lastIndex) + 1;
      return List.of(Arrays.copyOfRange(entries, (int) Math.min(first, end), end));
    }

    /** Tells whether {@code other} has the same entries up to {@code index}. */
    boolean agreesWith(Entries other, long index) {
      return index <= lastIndex && index <= other.lastIndex && hash(index) == other.hash(index);
    }

    /** Returns the last index up to {@code most} at which {@code other} has the same entries. */
    long agreement(Entries other, long most) {
      long low = 0;
      long high = Math.min(most, Math.min(lastIndex, other.lastIndex));
      while (low < high) {
        long middle = (low + high + 1) >>> 1;
        if (agreesWith(other, middle)) {
          low = middle;
        } else {
          high = middle - 1;
        }
      }
      return low;
    }

    /** Takes what {@code other} has up to {@code index} in place of all that is here. */
    private void restart(Entries other, long index) {
      cutAfter((int) agreement(other, index));
      extend(other, index);
    }

    /** Takes over from {@code other} what it has up to {@code index} and is missing here. */
    void extend(Entries other, long index) {
      while (lastIndex < index) {
        add(other.hash(lastIndex + 1L), other.entries[lastIndex + 1]);
      }
    }

    /** Puts {@code entry} at its place and removes what followed there. */
    private void put(Entry entry) {
      cutAfter((int) entry.index() - 1);
      add(hash(hash(lastIndex), entry), entry);
    }

    private void cutAfter(int index) {
      lastIndex = index;
      while (!configurations.isEmpty() && configurations.getLast().index() > index) {
        configurations.removeLast();
      }
    }

    private void add(long hash, Entry entry) {
      if (++lastIndex == hashes.length) {
        hashes = Arrays.copyOf(hashes, 2 * lastIndex);
        entries = Arrays.copyOf(entries, 2 * lastIndex);
      }
      hashes[lastIndex] = hash;
      entries[lastIndex] = entry;
      Configuration brought = MemberChange.broughtBy(entry);
      if (brought != null) {
        configurations.add(brought);
      }
    }

    private static long hash(long before, Entry entry) {
      long hash = (before ^ entry.term()) * MULTIPLIER;
      if (entry.payload() instanceof Payload.Command(ProposalId id, byte[] command)) {
        hash = (hash ^ id.origin().hashCode()) * MULTIPLIER;
        hash = (hash ^ id.incarnation()) * MULTIPLIER;
        hash = (hash ^ id.sequence()) * MULTIPLIER;
        hash = (hash ^ Arrays.hashCode(command)) * MULTIPLIER;
      }
      return hash ^ (hash >>> Integer.SIZE);
    }
  }

  final Entries entries = new Entries();
  private long lastTerm;

  /** The index of the first entry of the last term. */
  private long lastTermBegins;

  private long durableIndex;

  /** Up to where the node knows that its log is committed. */
  private long committedIndex;

  /** Up to where the disk had entries that others have taken the place of since. */
  private long replacedIndex;

  /** What the sync under way makes durable. */
  private long syncingIndex;

  private boolean writesSnapshot;

  /**
   * The ends that the log on the disk may have after a crash, by their hashes: the one that is
   * durable, and all that were written since.
   */
  private final List<Long> ends = new ArrayList<>();

  /** The terms and votes that the disk may have then; the node has the last one in memory. */
  private final List<HardState> states = new ArrayList<>();

  /** How many of these are over when the sync under way is done. */
  private int endsBeforeSync;

  private int statesBeforeSync;

  /** The highest index that the log has had, in this life or before. */
  private long highestIndex;

  /** Where the file ends that was written when {@link #givenUp} was. */
  private long fileEnds;

  /** What was given up last, and before that; and what is on no disk any more. */
  private long givenUp;

  private long removed;
  private long forgotten;

  /**
   * Makes the copy of a node that begins with {@code boot}, all of which is on its disk.
   *
   * @param committed the entries that a snapshot may stand for
   */
  LogCopy(BootState boot, Entries committed) {
    states.add((HardState) boot.state());
    Snapshot snapshot = boot.snapshot();
    if (snapshot != null) {
      long first = boot.log().isEmpty() ? Long.MAX_VALUE : boot.log().getFirst().index();
      restart(Math.min(snapshot.index(), first - 1), snapshot.term(), committed);
    }
    put(boot.log());
    durableIndex = lastIndex();
    highestIndex = lastIndex();
    ends.clear();
    ends.add(entries.hash(lastIndex()));
  }

  /** Takes that the node had {@code before} on the same disk. */
  void follows(LogCopy before) {
    highestIndex = Math.max(highestIndex, before.highestIndex);
  }

  /** Takes what was committed up to {@code index}, with that entry's term, in place of the log. */
  private void restart(long index, long term, Entries committed) {
    entries.restart(committed, index);
    lastTerm = term;
    lastTermBegins = index;
    ends.add(entries.hash(index));
  }

  long lastIndex() {
    return entries.lastIndex();
  }

  /** Returns the entries from {@code index} on. */
  List<Entry> entriesFrom(long index) {
    return entries.range(index, lastIndex());
  }

  /** Returns the term of the last entry, 0 if there is none. */
  long lastTerm() {
    return lastTerm;
  }

  /** Returns the index of the first entry of {@code term}, the last one or a later one. */
  long termBegins(long term) {
    return lastTerm == term ? lastTermBegins : lastIndex() + 1;
  }

  long committedIndex() {
    return committedIndex;
  }

  void committed(long index) {
    committedIndex = index;
  }

  /** Returns the last index up to which the log, as it is in memory now, is on the disk. */
  long durableIndex() {
    return durableIndex;
  }

  /** Tells whether the disk had another entry at {@code index}, which counts no more. */
  boolean hadAnother(long index) {
    return index > durableIndex && index <= replacedIndex;
  }

  /** Tells whether {@code log} up to {@code index} is on the disk. */
  boolean hasOnDisk(Entries log, long index) {
    return durableIndex >= index && entries.agreesWith(log, index);
  }

  /** Returns the term and vote as they are in memory. */
  HardState state() {
    return states.getLast();
  }

  HardState durableState() {
    return states.getFirst();
  }

  /**
   * Tells whether a crash can have left just {@code found} of this: not less than was durable, and
   * nothing that had gone.
   */
  boolean mayHaveLeft(LogCopy found) {
    return ends.contains(found.entries.hash(found.lastIndex())) && states.contains(found.state());
  }

  /** Tells whether the node is writing a snapshot to its disk, or was when it ended. */
  boolean writesSnapshot() {
    return writesSnapshot;
  }

  void writesSnapshot(boolean writes) {
    writesSnapshot = writes;
  }

  /**
   * Takes that the node has given up its log up to {@code index}. With that it begins a new file,
   * and removes those that have nothing else; their names are gone for good when it does so again.
   */
  void givesUp(long index) {
    if (index >= fileEnds) {
      forgotten = removed;
      removed = givenUp;
      givenUp = index;
      fileEnds = highestIndex;
    }
  }

  /** Returns the last index that no file has any more. */
  long forgotten() {
    return forgotten;
  }

  /**
   * Takes what the node asks its disk to write.
   *
   * @param committed the entries that a snapshot may stand for
   */
  void write(Effect.Persist persist, Entries committed) {
    if (persist.state() != null) {
      states.add((HardState) persist.state());
    }
    Snapshot snapshot = persist.snapshot();
    if (snapshot != null) {
      // Of what is on the disk, only that counts which the snapshot stands for too.
      replacedFrom(entries.agreement(committed, snapshot.index()) + 1);
      restart(snapshot.index(), snapshot.term(), committed);
    }
    if (!persist.entries().isEmpty()) {
      replacedFrom(persist.entries().getFirst().index());
      put(persist.entries());
    }
    highestIndex = Math.max(highestIndex, lastIndex());
  }

  /** A sync under way says nothing about entries that have taken the place of others. */
  private void replacedFrom(long index) {
    if (index <= durableIndex) {
      replacedIndex = durableIndex;
    }
    durableIndex = Math.min(durableIndex, index - 1);
    syncingIndex = Math.min(syncingIndex, index - 1);
  }

  private void put(List<Entry> added) {
    for (Entry entry : added) {
      entries.put(entry);
      ends.add(entries.hash(entry.index()));
      if (entry.term() != lastTerm) {
        lastTerm = entry.term();
        lastTermBegins = entry.index();
      }
    }
  }

  /** Everything that was to be written until now is on its way to the disk. */
  void syncBegins() {
    syncingIndex = lastIndex();
    endsBeforeSync = ends.size() - 1;
    statesBeforeSync = states.size() - 1;
  }

  /** What was on its way has arrived. */
  void syncEnds() {
    durableIndex = Math.max(durableIndex, syncingIndex);
    ends.subList(0, endsBeforeSync).clear();
    states.subList(0, statesBeforeSync).clear();
    endsBeforeSync = 0;
    statesBeforeSync = 0;
  }
}
