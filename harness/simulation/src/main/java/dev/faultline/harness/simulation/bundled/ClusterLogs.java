package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.NodeId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A global view of all nodes' logs and of the committed and acknowledged entries, against which the
 * log invariants are checked. The cost of a check does not depend on the length of the logs.
 */
final class ClusterLogs {

  private record LogPosition(long index, long term) {}

  private record Answer(long index, long hash) {}

  private final Map<String, LogCopy> copies = new TreeMap<>();
  private final Map<LogPosition, Long> hashes = new HashMap<>(); // Never iterated.

  /**
   * The hash most recently logged at each index, or 0. It is a fast path, since the next node
   * usually logs the same one.
   */
  private long[] latestHashes = new long[1024];

  private final LogCopy.Entries committed = new LogCopy.Entries();

  /** The highest index that the leader of each term has committed. */
  private final NavigableMap<Long, Long> committedIn = new TreeMap<>();

  /** For each term, the last entry that was acknowledged to a client before it was applied. */
  private final NavigableMap<Long, Answer> answeredIn = new TreeMap<>();

  /**
   * Forgets the log of {@code node}, whose disk has been replaced, whether or not its next start
   * succeeds.
   */
  void replaced(String node) {
    copies.remove(node);
  }

  /**
   * Registers the log of a new incarnation of {@code node}. Returns the previous incarnation's log,
   * or {@code copy} if there is none.
   */
  LogCopy begin(String node, LogCopy copy) {
    LogCopy before = copies.put(node, copy);
    return before == null ? copy : before;
  }

  /**
   * Checks that the snapshot of {@code node} covers only committed entries, and returns all
   * committed entries.
   *
   * @param index the snapshot's last index, or 0 if there is no snapshot
   */
  LogCopy.Entries committed(String node, long index) {
    if (index > committed.lastIndex()) {
      throw new InvariantViolationException(
          ServerInvariant.COMMITTED_SNAPSHOT,
          "%s has a snapshot up to entry %d, while the last committed entry is %d"
              .formatted(node, index, committed.lastIndex()),
          About.NOTHING.withNodes(node).withEntries(index, committed.lastIndex()));
    }
    return committed;
  }

  /** Records an entry that {@code node} has appended, and checks the Log Matching property. */
  void logged(String node, long index, long term, long hash) {
    int offset = (int) index;
    if (offset >= latestHashes.length) {
      latestHashes = Arrays.copyOf(latestHashes, 2 * offset);
    }
    if (latestHashes[offset] == hash) {
      return;
    }
    latestHashes[offset] = hash;
    Long known = hashes.putIfAbsent(new LogPosition(index, term), hash);
    if (known != null && known != hash) {
      throw new InvariantViolationException(
          ServerInvariant.LOG_MATCHING,
          "%s has entry %d of term %d, and the entries before it differ from another node's"
              .formatted(node, index, term),
          About.NOTHING.withNodes(node).withTerms(term).withEntries(index));
    }
  }

  /**
   * Checks that {@code node}, the new leader of {@code term}, has all entries that were committed
   * or acknowledged in earlier terms (Leader Completeness).
   */
  void elected(String node, long term) {
    LogCopy.Entries log = copy(node).entries;
    committedIn
        .headMap(term)
        .forEach((in, index) -> {
          if (!log.agreesWith(committed, index)) {
            throw new InvariantViolationException(
                ServerInvariant.LEADER_COMPLETENESS,
                "%s leads term %d without entry %d, committed in term %d"
                    .formatted(node, term, index, in),
                About.NOTHING.withNodes(node).withTerms(term, in).withEntries(index));
          }
        });
    answeredIn
        .headMap(term)
        .forEach((in, answer) -> {
          if (log.lastIndex() < answer.index() || log.hash(answer.index()) != answer.hash()) {
            throw new InvariantViolationException(
                ServerInvariant.ANSWERED_WRITES_STAY,
                "%s leads term %d without entry %d, which was acknowledged to a client in term %d"
                    .formatted(node, term, answer.index(), in),
                About.NOTHING.withNodes(node).withTerms(term, in).withEntries(answer.index()));
          }
        });
  }

  /**
   * Records that {@code node} acknowledged an entry to a client before it knew that the entry was
   * committed.
   */
  void answeredEarly(String node, long index, long term) {
    answeredIn.put(term, new Answer(index, copy(node).entries.hash(index)));
  }

  /** Returns the highest index that any node has committed. */
  long committedIndex() {
    return committed.lastIndex();
  }

  boolean isCommitted(long index) {
    return index <= committed.lastIndex();
  }

  /**
   * Records that the leader {@code node} commits up to {@code index} by counting replicas. Checks
   * that the entry is durable on a majority and belongs to {@code term}.
   */
  void commits(String node, long term, long index, Configuration members) {
    LogCopy.Entries log = copy(node).entries;
    int copiesOnDisk = copiesOnDisk(copy(node), index, members);
    if (copiesOnDisk < members.quorum()) {
      throw new InvariantViolationException(
          ServerInvariant.MAJORITY_COMMITS,
          "%s commits entry %d in term %d, which %d of %d nodes have"
              .formatted(node, index, term, copiesOnDisk, members.voters().size()),
          About.NOTHING.withNodes(node).withTerms(term).withEntries(index));
    }
    if (index < copy(node).termBegins(term)) {
      throw new InvariantViolationException(
          ServerInvariant.COMMITS_OWN_TERM,
          "%s commits entry %d in term %d, and that entry is from an earlier term"
              .formatted(node, index, term),
          About.NOTHING.withNodes(node).withTerms(term).withEntries(index));
    }
    learns(node, Math.min(index, committed.lastIndex()));
    committed.extend(log, index);
    committedIn.merge(term, index, Math::max);
  }

  /**
   * Returns how many voters among {@code members} have durably stored {@code log} up to {@code
   * index}.
   */
  int copiesOnDisk(LogCopy log, long index, Configuration members) {
    int copiesOnDisk = 0;
    for (NodeId voter : members.voters()) {
      LogCopy copy = copies.get(voter.name());
      if (copy != null && copy.hasOnDisk(log.entries, index)) {
        copiesOnDisk++;
      }
    }
    return copiesOnDisk;
  }

  /** Returns the log of {@code node}, or null if it has never started. */
  @Nullable LogCopy logOf(NodeId node) {
    return copies.get(node.name());
  }

  /** Returns the nodes that have durably stored the log of {@code node} up to {@code index}. */
  List<String> holders(String node, long index) {
    LogCopy.Entries log = copy(node).entries;
    return copies.entrySet().stream()
        .filter(copy -> copy.getValue().hasOnDisk(log, index))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Checks that the entries up to {@code index}, which {@code node} considers committed, really are
   * committed.
   */
  void learns(String node, long index) {
    if (!copy(node).entries.agreesWith(committed, index)) {
      throw new InvariantViolationException(
          ServerInvariant.MAJORITY_COMMITS,
          "%s considers its entry %d committed, although no leader committed that entry"
              .formatted(node, index),
          About.NOTHING.withNodes(node).withEntries(index));
    }
  }

  private LogCopy copy(String node) {
    LogCopy copy = copies.get(node);
    if (copy == null) {
      throw new IllegalStateException(node + " has not begun");
    }
    return copy;
  }
}
