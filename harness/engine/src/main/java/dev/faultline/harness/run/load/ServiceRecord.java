package dev.faultline.harness.run.load;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import dev.faultline.harness.interpreter.FinishedOperation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The recent outcomes of one kind of operation, on all keys or on one. Not thread-safe. */
final class ServiceRecord {
  /**
   * Nodes serve together if each takes this many turns within the window. Successive leaders do
   * not.
   */
  private static final int MIN_TURNS = 3;

  private static final Duration TURN_WINDOW = Duration.ofSeconds(5);
  private static final int MAX_TURNS = 64;
  private static final int SUSPICIOUS_ISOLATED_TIMEOUTS = 3;

  /** The successes in a row that show that a node no longer fails most requests. */
  static final int RELIABLE_STREAK = 10;

  private final String kind;

  /** The successes through each node since its latest failure. */
  private final Map<String, Integer> streaksByNode = new LinkedHashMap<>();

  /** Whether a system that did not fail before the faults has failed since it recovered. */
  private boolean mustShowReliability;

  /** The timeouts during which a reliable node answered a later request. */
  private int isolatedTimeouts;

  /** The failures that followed a success through the same node. */
  private long relapses;

  /** When the latest successful operation through each node was invoked. */
  private final Map<String, Long> successNanosByNode = new LinkedHashMap<>();

  /** The nodes whose latest operation failed. */
  private final Set<String> failingNodes = new LinkedHashSet<>();

  private final Set<String> nodesRestartedSinceFailure = new LinkedHashSet<>();

  /** The recent successes that came through another node than the one before. */
  private final Deque<FinishedOperation> turns = new ArrayDeque<>();

  private @Nullable FinishedOperation lastFailure;
  private int requiredNodes = 1;
  private int likelyNodes = 1;

  // The turns since the latest failure through any node, and their nodes.
  private int turnsWithoutFailure;
  private final Set<String> nodesWithoutFailure = new LinkedHashSet<>();

  private long totalTurns;

  /** Whether each error code first appeared after the nodes had taken several turns without it. */
  private final Map<String, Boolean> isLateByErrorCode = new LinkedHashMap<>();

  private long successes;
  private final Multiset<String> failuresByNode = LinkedHashMultiset.create();

  /** The failures that only found a lock held. They matter only if no attempt succeeds. */
  private long contendedFailures;

  private long consecutiveFailures;

  /** The consecutive failures of a key while its node served other keys. */
  private long isolatedFailures;

  ServiceRecord(String kind) {
    this.kind = kind;
  }

  void succeeded(FinishedOperation finished) {
    successes++;
    streaksByNode.merge(finished.node(), 1, Integer::sum);
    successNanosByNode.merge(finished.node(), finished.invokedNanos(), Math::max);
    // A slow success says nothing about a request that was sent later.
    if (lastFailure == null || finished.invokedNanos() >= lastFailure.invokedNanos()) {
      consecutiveFailures = 0;
      isolatedFailures = 0;
      failingNodes.remove(finished.node());
    }
  }

  void failed(FinishedOperation finished) {
    failuresByNode.add(finished.node());
    isLateByErrorCode.putIfAbsent(
        ServiceTracker.errorOf(finished.outcome()).orElseThrow().code(),
        totalTurns >= successNanosByNode.size() + MIN_TURNS);
    turnsWithoutFailure = 0;
    nodesWithoutFailure.clear();
    if (ServiceTracker.isContended(finished)) {
      contendedFailures++;
    } else {
      relapses += streaksByNode.remove(finished.node()) == null ? 0 : 1;
    }
    if (finished.invokedNanos()
        < successNanosByNode.getOrDefault(finished.node(), Long.MIN_VALUE)) {
      lastFailure = Objects.requireNonNullElse(lastFailure, finished);
      return;
    }
    consecutiveFailures++;
    failingNodes.add(finished.node());
    nodesRestartedSinceFailure.remove(finished.node());
    if (lastFailure == null || finished.invokedNanos() >= lastFailure.invokedNanos()) {
      lastFailure = finished;
    }
  }

  /** Uses a success to learn how many nodes serve this kind of operation at the same time. */
  void countServingNode(FinishedOperation success, Predicate<String> servedBeforeFaults) {
    if (!turns.isEmpty() && turns.getLast().node().equals(success.node())) {
      return;
    }
    turns.add(success);
    totalTurns++;
    // A rare kind has few turns in the window. If only a leader served it, attempts would fail.
    nodesWithoutFailure.add(success.node());
    if (++turnsWithoutFailure >= nodesWithoutFailure.size() + MIN_TURNS) {
      require(nodesWithoutFailure, servedBeforeFaults);
    }
    while (turns.size() > MAX_TURNS
        || success.completedNanos() - turns.getFirst().completedNanos() > TURN_WINDOW.toNanos()) {
      turns.remove();
    }
    if (requiredNodes < successNanosByNode.size()) {
      Map<String, Integer> turnsByNode = new LinkedHashMap<>();
      turns.forEach(turn -> turnsByNode.merge(turn.node(), 1, Integer::sum));
      turnsByNode.values().removeIf(count -> count < MIN_TURNS);
      require(turnsByNode.keySet(), servedBeforeFaults);
    }
  }

  /**
   * Returns whether {@code node} may fail with this code because it is not the leader. A follower's
   * refusal would have appeared before the nodes had taken several turns.
   */
  boolean mayBeFollowerRefusal(String node, String errorCode) {
    return !successNanosByNode.containsKey(node)
        || !isLateByErrorCode.getOrDefault(errorCode, false);
  }

  /** A fault can leave two leaders, but hardly three. */
  private void require(Set<String> nodes, Predicate<String> servedBeforeFaults) {
    if (nodes.size() > 2 || nodes.stream().allMatch(servedBeforeFaults)) {
      requiredNodes = Math.max(requiredNodes, nodes.size());
    }
  }

  /** Notes that {@code nodes} served another kind together. */
  void compareWith(int nodes) {
    likelyNodes = Math.min(nodes, successNanosByNode.size());
  }

  /** Returns how many nodes must serve if this kind turns out not to be reserved for the leader. */
  int likelyNodes() {
    return Math.max(requiredNodes, likelyNodes);
  }

  /**
   * Returns whether the latest attempts failed, and the successes since {@code nanos} came through
   * fewer nodes than once served together. It does not matter which nodes, because roles may move.
   */
  boolean isFailing(long nanos) {
    return (likelyNodes() == 1 ? consecutiveFailures > 0 : !failingNodes.isEmpty())
        && nodesServingSince(nanos).size() < likelyNodes();
  }

  void restarting(String node) {
    nodesRestartedSinceFailure.add(node);
  }

  /**
   * Returns whether this kind {@linkplain #isFailing is failing} because of attempts since {@code
   * nanos}. If another node serves, those before a node's restart do not count, because roaming
   * clients need not return to it.
   */
  boolean hasFailedSince(long nanos) {
    return isFailing(nanos)
        && lastFailure().invokedNanos() >= nanos
        && (nodesServingSince(nanos).isEmpty()
            || !nodesRestartedSinceFailure.containsAll(failingNodes));
  }

  void requireReliability() {
    mustShowReliability = true;
  }

  void countIsolatedTimeout() {
    isolatedTimeouts++;
  }

  /** Returns whether occasional successes may hide that most requests now fail. */
  boolean isUnreliable() {
    if (isolatedTimeouts >= SUSPICIOUS_ISOLATED_TIMEOUTS) {
      return true;
    }
    return mustShowReliability
        && streaksByNode.values().stream().allMatch(streak -> streak < RELIABLE_STREAK);
  }

  long relapses() {
    return relapses;
  }

  Set<String> nodesServingSince(long nanos) {
    return Maps.filterValues(successNanosByNode, success -> success >= nanos).keySet();
  }

  void countIsolatedFailure() {
    isolatedFailures++;
  }

  long isolatedFailures() {
    return isolatedFailures;
  }

  boolean isServedBy(String node) {
    return successNanosByNode.containsKey(node) && !failingNodes.contains(node);
  }

  String kind() {
    return kind;
  }

  /** Returns the latest failure, of which there must be one. */
  FinishedOperation lastFailure() {
    return Objects.requireNonNull(lastFailure);
  }

  int requiredNodes() {
    return requiredNodes;
  }

  long successes() {
    return successes;
  }

  Multiset<String> failuresByNode() {
    return ImmutableMultiset.copyOf(failuresByNode);
  }

  long contendedFailures() {
    return contendedFailures;
  }

  long consecutiveFailures() {
    return consecutiveFailures;
  }
}
