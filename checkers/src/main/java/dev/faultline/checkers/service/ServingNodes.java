package dev.faultline.checkers.service;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Counts the nodes that serve one kind of operation at the same time. That many must keep serving
 * it, but not necessarily the same ones, because roles may move.
 *
 * <p>A <em>turn</em> is a success through another node than the previous success.
 */
final class ServingNodes {
  /** Nodes serve together if each has this many turns in the window. Successive leaders do not. */
  private static final int MIN_TURNS = 3;

  private static final long WINDOW_NANOS = Duration.ofSeconds(5).toNanos();
  private static final int MAX_TURNS = 64;

  private final Deque<Attempt> turns = new ArrayDeque<>();

  // The turns since the latest failure through any node, and their nodes.
  private int turnsWithoutFailure;
  private final Set<String> nodesWithoutFailure = new LinkedHashSet<>();

  /** Whether each error code first appeared after the nodes had taken several turns without it. */
  private final Map<String, Boolean> isLateByErrorCode = new LinkedHashMap<>();

  private final Set<String> allNodes = new LinkedHashSet<>();
  private long totalTurns;
  private int count = 1;

  void succeeded(Attempt success, Predicate<String> servedBeforeFaults) {
    if (!turns.isEmpty() && turns.getLast().node().equals(success.node())) {
      return;
    }
    turns.add(success);
    allNodes.add(success.node());
    totalTurns++;
    // A rare kind has few turns in the window. If only a leader served it, attempts would fail.
    nodesWithoutFailure.add(success.node());
    if (++turnsWithoutFailure >= nodesWithoutFailure.size() + MIN_TURNS) {
      require(nodesWithoutFailure, servedBeforeFaults);
    }
    while (turns.size() > MAX_TURNS
        || success.completedNanos() - turns.getFirst().completedNanos() > WINDOW_NANOS) {
      turns.remove();
    }
    Map<String, Integer> turnsByNode = new LinkedHashMap<>();
    turns.forEach(turn -> turnsByNode.merge(turn.node(), 1, Integer::sum));
    turnsByNode.values().removeIf(each -> each < MIN_TURNS);
    require(turnsByNode.keySet(), servedBeforeFaults);
  }

  /** A fault can leave two leaders, but hardly three. */
  private void require(Set<String> nodes, Predicate<String> servedBeforeFaults) {
    if (nodes.size() > count && (nodes.size() > 2 || nodes.stream().allMatch(servedBeforeFaults))) {
      count = nodes.size();
    }
  }

  void failed(Attempt failure) {
    isLateByErrorCode.putIfAbsent(failure.code(), totalTurns >= allNodes.size() + MIN_TURNS);
    turnsWithoutFailure = 0;
    nodesWithoutFailure.clear();
  }

  int count() {
    return count;
  }

  /** A follower's refusal would have appeared before the nodes had taken several turns. */
  boolean mayBeFollowerRefusal(Attempt failure) {
    return !allNodes.contains(failure.node())
        || !isLateByErrorCode.getOrDefault(failure.code(), false);
  }
}
