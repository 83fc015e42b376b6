package dev.faultline.checkers.transactions;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * The known version order of all registers, as a directed graph whose edges, called steps, are
 * indexed by source version.
 */
final class StepGraph {

  /**
   * An edge of the version order: version {@code before} precedes version {@code after}.
   *
   * @param source the source of this knowledge
   * @param accesses the access that wrote or read {@code before} and the one that wrote or read
   *     {@code after}, which may be the same; empty if the edge is not derived from transactions
   */
  record Step(int before, int after, VersionSource source, List<Access> accesses) {

    Access first() {
      return accesses.getFirst();
    }

    Access second() {
      return accesses.getLast();
    }
  }

  /**
   * The number of edge traversals after which the best cycle so far is accepted, even if a shorter
   * one may exist.
   */
  private static final int STEPS_FOR_SHORTER = 20_000;

  /** The minimum length of a cycle. */
  private static final int FEWEST = 2;

  private final List<Step> steps;

  /** For each version, the index of its first outgoing edge. */
  private final int[] starts;

  private int walked;

  StepGraph(int versions, List<Step> steps) {
    starts = new int[versions + 1];
    steps.forEach(step -> starts[step.before() + 1]++);
    for (int version = 0; version < versions; version++) {
      starts[version + 1] += starts[version];
    }
    int[] places = starts.clone();
    Step[] sorted = new Step[steps.size()];
    steps.forEach(step -> sorted[places[step.before()]++] = step);
    this.steps = Arrays.asList(sorted);
  }

  List<Step> all() {
    return steps;
  }

  List<Step> from(int version) {
    return steps.subList(starts[version], starts[version + 1]);
  }

  /**
   * Returns a shortest path whose intermediate versions satisfy {@code isPassed}, or an empty list
   * if there is none.
   */
  List<Step> way(int before, int after, IntPredicate isPassed) {
    Map<Integer, Step> cameBy = new HashMap<>();
    Deque<Integer> open = new ArrayDeque<>(List.of(before));
    while (!open.isEmpty() && !cameBy.containsKey(after)) {
      for (Step step : from(open.remove())) {
        walked++;
        int to = step.after();
        if ((to == after || isPassed.test(to)) && cameBy.putIfAbsent(to, step) == null) {
          open.add(to);
        }
      }
    }
    Deque<Step> way = new ArrayDeque<>();
    Step step = cameBy.get(after);
    while (step != null) {
      way.addFirst(step);
      step = step.before() == before ? null : cameBy.get(step.before());
    }
    return List.copyOf(way);
  }

  /** Returns a short cycle within {@code versions}, which must be sorted. */
  List<Step> circle(int[] versions) {
    List<Step> best = List.of();
    walked = 0;
    for (int version : versions) {
      if (best.size() == FEWEST || walked >= STEPS_FOR_SHORTER) {
        break;
      }
      List<Step> found = way(version, version, to -> Arrays.binarySearch(versions, to) >= 0);
      best = best.isEmpty() || found.size() < best.size() ? found : best;
    }
    return best;
  }
}
