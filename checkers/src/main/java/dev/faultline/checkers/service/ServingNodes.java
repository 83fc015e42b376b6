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

  /** The node of each turn among the requests that the current follow-up has sent again. */
  private final List<String> retryTurns = new ArrayList<>();

  private final Set<String> allNodes = new LinkedHashSet<>();
  private boolean hasLeaderServed;
  private boolean hasFollowerServed;
  private int count = 1;

  void succeeded(Attempt success, Predicate<String> servedBeforeFaults) {
    if (!turns.isEmpty() && turns.getLast().node().equals(success.node())) {
      return;
    }
    turns.add(success);
    allNodes.add(success.node());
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

  void failed() {
    withoutFailure = new Turns();
  }

  /** A kind that both a leader and a follower have served needs no turns to show two nodes. */
  void servedAs(boolean isLeader) {
    hasLeaderServed |= isLeader;
    hasFollowerServed |= !isLeader;
    count = Math.max(count, hasLeaderServed && hasFollowerServed ? 2 : 1);
  }

  int count() {
    return count;
  }

  void beginFollowUp() {
    retryTurns.clear();
  }

  void retrySucceeded(String node) {
    if (retryTurns.isEmpty() || !retryTurns.getLast().equals(node)) {
      retryTurns.add(node);
    }
  }

  /** Returns whether one node has served the follow-up both before and after another node did. */
  boolean haveServedRetriesTogether() {
    return retryTurns.stream().distinct().count() < retryTurns.size();
  }
}
