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

  private record Acknowledgement(long index, long prefixHash) {}

  private final Map<String, RaftLogModel> logsByNode = new TreeMap<>();
  private final Map<LogPosition, Long> prefixHashesByPosition = new HashMap<>(); // Never iterated.

  /**
   * The hash most recently logged at each index, or 0. It is a fast path, since the next node
   * usually logs the same one.
   */
  private long[] latestHashes = new long[1024];

  private final RaftLogModel.Entries committed = new RaftLogModel.Entries();

  /** The highest index that the leader of each term has committed. */
  private final NavigableMap<Long, Long> commitIndexByTerm = new TreeMap<>();

  /** For each term, the last entry that was acknowledged to a client before it was applied. */
  private final NavigableMap<Long, Acknowledgement> earlyAcksByTerm = new TreeMap<>();

  /**
   * Forgets the log of {@code node}, whose disk has been replaced, whether or not its next start
   * succeeds.
   */
  void onDiskReplaced(String node) {
    logsByNode.remove(node);
  }

  /**
   * Registers the log of a new incarnation of {@code node}. Returns the previous incarnation's log,
   * or {@code newLog} if there is none.
   */
  RaftLogModel register(String node, RaftLogModel newLog) {
    RaftLogModel before = logsByNode.put(node, newLog);
    return before == null ? newLog : before;
  }

  /**
   * Checks that the snapshot of {@code node} covers only committed entries, and returns all
   * committed entries.
   *
   * @param index the snapshot's last index, or 0 if there is no snapshot
   */
  RaftLogModel.Entries checkSnapshotCommitted(String node, long index) {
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
  void recordAppend(String node, long index, long term, long prefixHash) {
    int offset = (int) index;
    if (offset >= latestHashes.length) {
      latestHashes = Arrays.copyOf(latestHashes, 2 * offset);
    }
    if (latestHashes[offset] == prefixHash) {
      return;
    }
    latestHashes[offset] = prefixHash;
    Long known = prefixHashesByPosition.putIfAbsent(new LogPosition(index, term), prefixHash);
    if (known != null && known != prefixHash) {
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
  void checkLeaderCompleteness(String node, long term) {
    RaftLogModel.Entries log = requireLog(node).entries;
    commitIndexByTerm
        .headMap(term)
        .forEach((earlierTerm, index) -> {
          if (!log.matchesUpTo(committed, index)) {
            throw new InvariantViolationException(
                ServerInvariant.LEADER_COMPLETENESS,
                "%s leads term %d without entry %d, committed in term %d"
                    .formatted(node, term, index, earlierTerm),
                About.NOTHING.withNodes(node).withTerms(term, earlierTerm).withEntries(index));
          }
        });
    earlyAcksByTerm
        .headMap(term)
        .forEach((earlierTerm, acknowledgement) -> {
          if (log.lastIndex() < acknowledgement.index()
              || log.hash(acknowledgement.index()) != acknowledgement.prefixHash()) {
            throw new InvariantViolationException(
                ServerInvariant.ANSWERED_WRITES_STAY,
                "%s leads term %d without entry %d, which was acknowledged to a client in term %d"
                    .formatted(node, term, acknowledgement.index(), earlierTerm),
                About.NOTHING
                    .withNodes(node)
                    .withTerms(term, earlierTerm)
                    .withEntries(acknowledgement.index()));
          }
        });
  }

  /**
   * Records that {@code node} acknowledged an entry to a client before it knew that the entry was
   * committed.
   */
  void recordEarlyAck(String node, long index, long term) {
    earlyAcksByTerm.put(term, new Acknowledgement(index, requireLog(node).entries.hash(index)));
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
  void recordCommit(String node, long term, long index, Configuration members) {
    RaftLogModel.Entries log = requireLog(node).entries;
    int durableReplicas = durableReplicas(requireLog(node), index, members);
    if (durableReplicas < members.quorum()) {
      throw new InvariantViolationException(
          ServerInvariant.MAJORITY_COMMITS,
          "%s commits entry %d in term %d, which %d of %d nodes have"
              .formatted(node, index, term, durableReplicas, members.voters().size()),
          About.NOTHING.withNodes(node).withTerms(term).withEntries(index));
    }
    if (index < requireLog(node).termStartIndex(term)) {
      throw new InvariantViolationException(
          ServerInvariant.COMMITS_OWN_TERM,
          "%s commits entry %d in term %d, and that entry is from an earlier term"
              .formatted(node, index, term),
          About.NOTHING.withNodes(node).withTerms(term).withEntries(index));
    }
    checkCommitted(node, Math.min(index, committed.lastIndex()));
    committed.extend(log, index);
    commitIndexByTerm.merge(term, index, Math::max);
  }

  /**
   * Returns how many voters among {@code members} have durably stored {@code log} up to {@code
   * index}.
   */
  int durableReplicas(RaftLogModel log, long index, Configuration members) {
    int durableReplicas = 0;
    for (NodeId voter : members.voters()) {
      RaftLogModel copy = logsByNode.get(voter.name());
      if (copy != null && copy.hasOnDisk(log.entries, index)) {
        durableReplicas++;
      }
    }
    return durableReplicas;
  }

  /** Returns the log of {@code node}, or null if it has never started. */
  @Nullable RaftLogModel logOf(NodeId node) {
    return logsByNode.get(node.name());
  }

  /** Returns the nodes that have durably stored the log of {@code node} up to {@code index}. */
  List<String> nodesStoring(String node, long index) {
    RaftLogModel.Entries log = requireLog(node).entries;
    return logsByNode.entrySet().stream()
        .filter(copy -> copy.getValue().hasOnDisk(log, index))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Checks that the entries up to {@code index}, which {@code node} considers committed, really are
   * committed.
   */
  void checkCommitted(String node, long index) {
    if (!requireLog(node).entries.matchesUpTo(committed, index)) {
      throw new InvariantViolationException(
          ServerInvariant.MAJORITY_COMMITS,
          "%s considers its entry %d committed, although no leader committed that entry"
              .formatted(node, index),
          About.NOTHING.withNodes(node).withEntries(index));
    }
  }

  private RaftLogModel requireLog(String node) {
    RaftLogModel copy = logsByNode.get(node);
    if (copy == null) {
      throw new IllegalStateException(node + " has not begun");
    }
    return copy;
  }
}
