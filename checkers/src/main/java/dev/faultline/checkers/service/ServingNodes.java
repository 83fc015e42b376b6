package dev.faultline.checkers.service;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Counts the nodes that serve one kind of operation at the same time. That many must keep serving
 * it, but not necessarily the same ones, because roles may move.
 */
final class ServingNodes {
  /** Nodes serve together if each has several {@link Turns} within this time. */
  private static final long WINDOW_NANOS = Duration.ofSeconds(5).toNanos();

  private static final int MAX_TURNS = 64;

  private final Deque<Attempt> turns = new ArrayDeque<>();

  private Turns withoutFailure = new Turns();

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
    require(withoutFailure.add(success.node()), servedBeforeFaults);
    while (turns.size() > MAX_TURNS
        || success.completedNanos() - turns.getFirst().completedNanos() > WINDOW_NANOS) {
      turns.remove();
    }
    if (count < allNodes.size()) {
      require(nodesInWindow(), servedBeforeFaults);
    }
  }

  private Set<String> nodesInWindow() {
    Map<String, List<Long>> turnsByNode = new LinkedHashMap<>();
    turns.forEach(turn ->
        turnsByNode
            .computeIfAbsent(turn.node(), _ -> new ArrayList<>())
            .add(turn.completedNanos()));
    turnsByNode.values().removeIf(times -> times.size() < Turns.OF_PEERS);
    // A node that had stopped before another began did not serve together with it.
    long latestStart = turnsByNode.values().stream().mapToLong(List::getFirst).max().orElse(0);
    turnsByNode.values().removeIf(times -> times.getLast() < latestStart);
    return turnsByNode.keySet();
  }

  /** A fault can leave two leaders, but hardly three. */
  private void require(Set<String> nodes, Predicate<String> servedBeforeFaults) {
    if (nodes.size() > count && (nodes.size() > 2 || nodes.stream().allMatch(servedBeforeFaults))) {
      count = nodes.size();
    }
  }

  void failed(Attempt failure) {
    isLateByErrorCode.putIfAbsent(failure.code(), totalTurns >= allNodes.size() + Turns.OF_PEERS);
    withoutFailure = new Turns();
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
