package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.Dependencies.VersionOrder;
import dev.faultline.checkers.transactions.StepGraph.Step;
import dev.faultline.checkers.transactions.graph.Deadline.OutOfTimeException;
import dev.faultline.checkers.transactions.graph.Dependency;
import dev.faultline.checkers.transactions.graph.DependencyGraph;
import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * The known part of the order in which each register's versions followed each other, from several
 * sources. Lists can be looked at as registers that hold their last elements.
 *
 * <p>A source that contradicts itself, or those before it, is an anomaly, and left out: what the
 * system told of one register for that register alone, for each is told by itself; what was assumed
 * of all registers for all, for it is refuted.
 */
final class RegisterOrders implements VersionOrder {

  private final Transactions transactions;
  private final VersionTable versions;
  private final VersionSteps sources;
  private final Set<VersionSource> assumed;
  private final AnomalyCollector found;
  private final StepGraph known;

  /** What was left behind directly after each version. */
  private final int[][] next;

  /**
   * Works out what is known.
   *
   * @param assumed what is said to hold for all registers
   * @throws OutOfTimeException if the deadline of {@code sources} comes first
   */
  RegisterOrders(VersionSteps sources, Set<VersionSource> assumed, AnomalyCollector found) {
    this.transactions = sources.transactions();
    this.versions = transactions.versions;
    this.sources = sources;
    this.assumed = assumed;
    this.found = found;
    List<Step> steps = new ArrayList<>();
    // These are told of each version, so that they contradict neither themselves nor each other.
    for (VersionSource source : EnumSet.range(VersionSource.INITIAL_STATE, VersionSource.LISTS)) {
      steps.addAll(sources.of(source));
    }
    for (VersionSource source : assumed.stream().sorted().toList()) {
      List<Step> both = new ArrayList<>(steps);
      both.addAll(sources.of(source));
      steps = isConsistent(both) ? both : steps;
    }
    known = new StepGraph(versions.count(), withoutNeedlessInitial(steps));
    next = new int[versions.count()][];
    Arrays.setAll(next, this::leftAfter);
  }

  /**
   * Returns the versions after {@code version} that transactions are known to have left behind, the
   * first ones on each way.
   */
  private int[] leftAfter(int version) {
    Set<Integer> left = new LinkedHashSet<>();
    Set<Integer> passed = new HashSet<>();
    Deque<Integer> open = new ArrayDeque<>(List.of(version));
    while (!open.isEmpty()) {
      for (Step step : known.from(open.remove())) {
        int after = step.after();
        if (isLeftBehind(after)) {
          left.add(after);
        } else if (passed.add(after)) {
          open.add(after);
        }
      }
    }
    return left.stream().mapToInt(Integer::intValue).toArray();
  }

  @Override
  public boolean isLeftBehind(int version) {
    return versions.isCommitted(version) && !versions.isIntermediate(version);
  }

  @Override
  public int[] next(int version) {
    return next[version];
  }

  @Override
  public String why(int first, int second, IntFunction<String> names) {
    int from = transactions.transactionOf(first);
    int to = transactions.transactionOf(second);
    int before = transactions.value(first);
    int after = transactions.value(second);
    return new VersionOrderExplainer(sources, t -> t == from || t == to, names)
        .why(before, after, known.way(before, after, version -> !isLeftBehind(version)));
  }

  RegisterOrders assuming(Set<VersionSource> promised) {
    Set<VersionSource> all = EnumSet.copyOf(promised);
    all.addAll(assumed);
    return new RegisterOrders(sources, all, found);
  }

  /** Tells whether the system told the place of every version. */
  boolean isTold() {
    return known.all().stream()
        .allMatch(step -> sources.revisions().of(step.after()) != Revisions.UNKNOWN);
  }

  /** Tells whether no version comes before itself; each circle of them is an anomaly. */
  private boolean isConsistent(List<Step> steps) {
    DependencyGraph.Builder graph =
        new DependencyGraph.Builder(versions.count(), sources.deadline());
    steps.forEach(step -> graph.add(step.before(), step.after(), Dependency.WW));
    List<int[]> circles = graph.build().components(sources.deadline());
    if (circles.isEmpty()) {
      return true;
    }
    StepGraph both = new StepGraph(versions.count(), steps);
    circles.stream()
        .sorted(Comparator.comparingInt(circle -> versions.keyOf(circle[0])))
        .forEach(members -> {
          sources.deadline().check();
          List<Step> circle = both.circle(members);
          List<Integer> witnesses = sources.witnesses(circle);
          VersionOrderExplainer story =
              new VersionOrderExplainer(
                  sources, unused -> false, t -> "T" + (witnesses.indexOf(t) + 1));
          found.add(
              Anomaly.CYCLIC_VERSIONS,
              versions.keyOf(members[0]),
              name -> "the versions of " + name + " form a cycle: " + story.inWords(circle),
              witnesses.toArray(Integer[]::new));
        });
    return false;
  }

  /** The initial state needs a step only to versions that nothing else is known to precede. */
  private List<Step> withoutNeedlessInitial(List<Step> steps) {
    BitSet preceded = new BitSet();
    steps.stream()
        .filter(step -> !versions.isInitial(step.before()))
        .forEach(step -> preceded.set(step.after()));
    return steps.stream()
        .filter(step -> !versions.isInitial(step.before()) || !preceded.get(step.after()))
        .toList();
  }
}
