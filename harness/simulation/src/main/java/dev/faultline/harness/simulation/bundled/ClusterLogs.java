package dev.faultline.harness.simulation.bundled;

import dev.faultline.checkers.About;
import dev.faultline.harness.system.BrokenPromiseException;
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
 * The logs of all nodes of a cluster, and what was committed and answered: all that the nodes'
 * promises about the replicated log are judged by. Every look takes the same short time, however
 * long the logs are.
 */
final class ClusterLogs {

  private record Place(long index, long term) {}

  private record Answer(long index, long hash) {}

  private final Map<String, LogCopy> copies = new TreeMap<>();
  private final Map<Place, Long> hashes = new HashMap<>(); // Only ever asked for one.

  /** The hash that was logged last at each index, 0 if none: mostly the next node's, too. */
  private long[] latestHashes = new long[1024];

  private final LogCopy.Entries committed = new LogCopy.Entries();

  /** How far the leader of a term has committed. */
  private final NavigableMap<Long, Long> committedIn = new TreeMap<>();

  /** The last entry that was answered in a term before it was applied. */
  private final NavigableMap<Long, Answer> answeredIn = new TreeMap<>();

  /** Takes that {@code node} was given another disk, whatever becomes of its first life there. */
  void replaced(String node) {
    copies.remove(node);
  }

  /** Takes the copy with which a life of {@code node} begins; returns that of the life before. */
  LogCopy begin(String node, LogCopy copy) {
    LogCopy before = copies.put(node, copy);
    return before == null ? copy : before;
  }

  /**
   * Returns the committed entries, which {@code node} has a snapshot of up to {@code index}.
   *
   * @param index 0 if it has none
   */
  LogCopy.Entries committed(String node, long index) {
    if (index > committed.lastIndex()) {
      throw new BrokenPromiseException(
          ServerPromise.COMMITTED_SNAPSHOT,
          "%s has a snapshot up to entry %d, while the last committed entry is %d"
              .formatted(node, index, committed.lastIndex()),
          About.NOTHING.withNodes(node).withEntries(index, committed.lastIndex()));
    }
    return committed;
  }

  /** Takes an entry that {@code node} has in its log now. */
  void logged(String node, long index, long term, long hash) {
    int place = (int) index;
    if (place >= latestHashes.length) {
      latestHashes = Arrays.copyOf(latestHashes, 2 * place);
    }
    if (latestHashes[place] == hash) {
      return;
    }
    latestHashes[place] = hash;
    Long known = hashes.putIfAbsent(new Place(index, term), hash);
    if (known != null && known != hash) {
      throw new BrokenPromiseException(
          ServerPromise.LOG_MATCHING,
          "%s has entry %d of term %d, and the entries before it differ from another node's"
              .formatted(node, index, term),
          About.NOTHING.withNodes(node).withTerms(term).withEntries(index));
    }
  }

  /** {@code node} has begun to lead {@code term}. */
  void elected(String node, long term) {
    LogCopy.Entries log = copy(node).entries;
    committedIn
        .headMap(term)
        .forEach((in, index) -> {
          if (!log.agreesWith(committed, index)) {
            throw new BrokenPromiseException(
                ServerPromise.LEADER_COMPLETENESS,
                "%s leads term %d without entry %d, committed in term %d"
                    .formatted(node, term, index, in),
                About.NOTHING.withNodes(node).withTerms(term, in).withEntries(index));
          }
        });
    answeredIn
        .headMap(term)
        .forEach((in, answer) -> {
          if (log.lastIndex() < answer.index() || log.hash(answer.index()) != answer.hash()) {
            throw new BrokenPromiseException(
                ServerPromise.ANSWERED_WRITES_STAY,
                "%s leads term %d without entry %d, which was acknowledged to a client in term %d"
                    .formatted(node, term, answer.index(), in),
                About.NOTHING.withNodes(node).withTerms(term, in).withEntries(answer.index()));
          }
        });
  }

  /** {@code node} has told a client of an entry that it does not know to be committed. */
  void answeredEarly(String node, long index, long term) {
    answeredIn.put(term, new Answer(index, copy(node).entries.hash(index)));
  }

  /** Returns the last entry that any node has committed. */
  long committedIndex() {
    return committed.lastIndex();
  }

  boolean isCommitted(long index) {
    return index <= committed.lastIndex();
  }

  /** {@code node} commits everything up to {@code index} in {@code term}, by counting copies. */
  void commits(String node, long term, long index, Configuration members) {
    LogCopy.Entries log = copy(node).entries;
    int copiesOnDisk = copiesOnDisk(copy(node), index, members);
    if (copiesOnDisk < members.quorum()) {
      throw new BrokenPromiseException(
          ServerPromise.MAJORITY_COMMITS,
          "%s commits entry %d in term %d, which %d of %d nodes have"
              .formatted(node, index, term, copiesOnDisk, members.voters().size()),
          About.NOTHING.withNodes(node).withTerms(term).withEntries(index));
    }
    if (index < copy(node).termBegins(term)) {
      throw new BrokenPromiseException(
          ServerPromise.COMMITS_OWN_TERM,
          "%s commits entry %d in term %d, and that entry is from an earlier term"
              .formatted(node, index, term),
          About.NOTHING.withNodes(node).withTerms(term).withEntries(index));
    }
    learns(node, Math.min(index, committed.lastIndex()));
    committed.extend(log, index);
    committedIn.merge(term, index, Math::max);
  }

  /** Returns how many voters among {@code members} have {@code log} up to {@code index} on disk. */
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

  /** Returns the log of {@code node}; null if it has never begun. */
  @Nullable LogCopy logOf(NodeId node) {
    return copies.get(node.name());
  }

  /** Returns the nodes that have the log of {@code node} up to {@code index} on their disks. */
  List<String> holders(String node, long index) {
    LogCopy.Entries log = copy(node).entries;
    return copies.entrySet().stream()
        .filter(copy -> copy.getValue().hasOnDisk(log, index))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** {@code node} takes everything up to {@code index} for committed. */
  void learns(String node, long index) {
    if (!copy(node).entries.agreesWith(committed, index)) {
      throw new BrokenPromiseException(
          ServerPromise.MAJORITY_COMMITS,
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
