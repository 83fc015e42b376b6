package dev.faultline.checkers.recovery;

import dev.faultline.checkers.history.OperationError;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The control for the recovery check: how many nodes gave each level of service before the first
 * fault. A cluster has to return to that state, and to no better one.
 *
 * <p>It counts nodes instead of naming them, because leadership may move. For the same reason it
 * counts only nodes that gave the service at the same time: two successive leaders are one writer.
 * Not thread-safe.
 */
final class ServiceBaseline {

  /** A leader and its stale predecessor can both serve during a fault, but not three leaders. */
  private static final int MIN_NODES_TO_INFER_LEADERLESS = 3;

  /**
   * Consecutive successes on one node, which show that it served throughout this interval. With a
   * single success, the interval is empty.
   */
  private record Streak(long firstCompletedNanos, long lastInvokedNanos) {

    boolean covers(long nanos) {
      return firstCompletedNanos <= nanos && nanos <= lastInvokedNanos;
    }
  }

  /** The evidence for one level of service. */
  private final class Evidence {
    final Map<String, Streak> successStreaksByNode = new LinkedHashMap<>();
    final Set<String> nodesServingBeforeFaults = new LinkedHashSet<>();

    /** The most nodes that are known to have given this level at the same time. */
    int peakConcurrentNodes;

    void add(String node, Streak attempt, boolean succeeded) {
      if (!succeeded) {
        successStreaksByNode.remove(node);
        return;
      }
      if (!faultsBegan) {
        nodesServingBeforeFaults.add(node);
      }
      if (peakConcurrentNodes == clusterSize) {
        return;
      }
      successStreaksByNode.merge(
          node,
          attempt,
          (old, now) ->
              new Streak(
                  old.firstCompletedNanos(),
                  Math.max(old.lastInvokedNanos(), now.lastInvokedNanos())));
      // The first fault may come before the slowest node is ready. Later evidence is therefore
      // accepted too, if it shows that all nodes are alike.
      int concurrent = maxOverlappingStreaks();
      boolean isEvidence =
          !faultsBegan
              || (concurrent == clusterSize && clusterSize >= MIN_NODES_TO_INFER_LEADERLESS);
      peakConcurrentNodes = Math.max(peakConcurrentNodes, isEvidence ? Math.max(1, concurrent) : 1);
    }

    private int maxOverlappingStreaks() {
      int max = 0;
      for (Streak latest : successStreaksByNode.values()) {
        int concurrent = 0;
        for (Streak other : successStreaksByNode.values()) {
          concurrent += other.covers(latest.firstCompletedNanos()) ? 1 : 0;
        }
        max = Math.max(max, concurrent);
      }
      return max;
    }
  }

  private final int clusterSize;
  private final Map<ServiceLevel, Evidence> evidence = new EnumMap<>(ServiceLevel.class);
  private boolean faultsBegan;
  private boolean writesAttempted;

  /** Creates an empty baseline for a cluster of {@code clusterSize} nodes. */
  ServiceBaseline(int clusterSize) {
    this.clusterSize = clusterSize;
  }

  private Evidence evidenceFor(ServiceLevel level) {
    return evidence.computeIfAbsent(level, _ -> new Evidence());
  }

  /** Records that {@code nodes} all gave {@code level} in one round of probes. */
  void observe(Collection<String> nodes, ServiceLevel level) {
    evidenceFor(level).nodesServingBeforeFaults.addAll(nodes);
    evidenceFor(level).peakConcurrentNodes =
        Math.max(evidenceFor(level).peakConcurrentNodes, nodes.size());
  }

  /** Records an operation of the workload. */
  void observe(long completedNanos, long invokedNanos, WaitFact.Declared operation, Reply reply) {
    Streak attempt = new Streak(completedNanos, invokedNanos);
    writesAttempted |= operation.level() == ServiceLevel.WRITES;
    if (!reply.code().equals(OperationError.COMPARE_FAILED)) { // That says nothing about writes.
      evidenceFor(operation.level()).add(reply.node(), attempt, reply.isOk());
    }
    evidenceFor(ServiceLevel.RESPONDS)
        .add(reply.node(), attempt, reply.levelShown(operation) != ServiceLevel.NONE);
  }

  boolean faultsBegan() {
    return faultsBegan;
  }

  void faultsBegin() {
    faultsBegan = true;
  }

  /** Returns how many nodes gave {@code level} or a higher one at the same time. */
  int count(ServiceLevel level) {
    return evidence.entrySet().stream()
        .filter(entry -> entry.getKey().isAtLeast(level))
        .mapToInt(entry -> entry.getValue().peakConcurrentNodes)
        .max()
        .orElse(0);
  }

  /** Returns whether {@code node} gave {@code level} or a higher one before the first fault. */
  boolean servedAt(String node, ServiceLevel level) {
    return evidence.entrySet().stream()
        .anyMatch(entry ->
            entry.getKey().isAtLeast(level)
                && entry.getValue().nodesServingBeforeFaults.contains(node));
  }

  /** Returns whether the clients attempted any write. */
  boolean writesAttempted() {
    return writesAttempted;
  }
}
