package dev.faultline.checkers.transactions;

import com.carrotsearch.hppc.IntArrayList;
import dev.faultline.checkers.transactions.Dependencies.VersionOrder;
import dev.faultline.checkers.transactions.VersionGraph.Edge;
import dev.faultline.checkers.transactions.graph.Deadline.OutOfTimeException;
import dev.faultline.checkers.transactions.graph.Dependency;
import dev.faultline.checkers.transactions.graph.DependencyGraph;
import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * The known part of each register's version order, combined from several sources. A list can be
 * treated as a register that holds its last element.
 *
 * <p>A source that contradicts itself or the earlier sources is reported as an anomaly and
 * discarded. Data reported by the system is discarded only for the affected register, because it is
 * reported per register. An assumption about all registers is discarded for all of them, because it
 * has been refuted.
 */
final class RegisterOrders implements VersionOrder {

  private static final int[] NO_VERSIONS = {};

  private final Transactions transactions;
  private final VersionTable versions;
  private final VersionEdges sources;
  private final Set<VersionSource> assumedGuarantees;
  private final AnomalyCollector anomalies;
  private final VersionGraph knownOrder;

  /** For each version, the installed versions that directly follow it. */
  private final int[][] next;

  /**
   * Infers the version order.
   *
   * @param assumedGuarantees the guarantees that are assumed to hold for all registers
   * @throws OutOfTimeException if the deadline of {@code sources} passes
   */
  RegisterOrders(
      VersionEdges sources, Set<VersionSource> assumedGuarantees, AnomalyCollector anomalies) {
    this.transactions = sources.transactions();
    this.versions = transactions.versions;
    this.sources = sources;
    this.assumedGuarantees = assumedGuarantees;
    this.anomalies = anomalies;
    List<Edge> steps = new ArrayList<>();
    // These sources give each version a fixed position, so they cannot create a cycle, alone or
    // together.
    for (VersionSource source : EnumSet.range(VersionSource.INITIAL_STATE, VersionSource.LISTS)) {
      steps.addAll(sources.edgesFrom(source));
    }
    for (VersionSource source : assumedGuarantees.stream().sorted().toList()) {
      List<Edge> combined = new ArrayList<>(steps);
      combined.addAll(sources.edgesFrom(source));
      steps = isConsistent(combined) ? combined : steps;
    }
    knownOrder = new VersionGraph(versions.versionCount(), withoutRedundantInitialEdges(steps));
    next = new int[versions.versionCount()][];
    int[] reachedFrom = new int[versions.versionCount()];
    Arrays.fill(reachedFrom, -1);
    Arrays.setAll(next, version -> nextInstalled(version, reachedFrom));
  }

  /**
   * Returns the first installed version on each path from {@code version} in the known order.
   *
   * @param reachedFrom for each version, the start of the last search that reached it
   */
  private int[] nextInstalled(int version, int[] reachedFrom) {
    if (!knownOrder.hasEdgesFrom(version)) {
      return NO_VERSIONS;
    }
    IntArrayList installed = new IntArrayList();
    IntArrayList queue = new IntArrayList();
    queue.add(version);
    for (int head = 0; head < queue.size(); head++) {
      for (Edge step : knownOrder.edgesFrom(queue.get(head))) {
        int after = step.after();
        if (reachedFrom[after] != version) {
          reachedFrom[after] = version;
          (isInstalled(after) ? installed : queue).add(after);
        }
      }
    }
    return installed.toArray();
  }

  @Override
  public boolean isInstalled(int version) {
    return versions.isCommitted(version) && !versions.isIntermediate(version);
  }

  @Override
  public int[] next(int version) {
    return next[version];
  }

  @Override
  public String explain(int first, int second, IntFunction<String> names) {
    int from = transactions.transactionOf(first);
    int to = transactions.transactionOf(second);
    int before = transactions.value(first);
    int after = transactions.value(second);
    List<Edge> direct = knownOrder.shortestPath(before, after, version -> !isInstalled(version));
    return new VersionOrderExplainer(sources, t -> t == from || t == to, names)
        .explain(
            before,
            after,
            direct.isEmpty() ? knownOrder.shortestPath(before, after, version -> true) : direct);
  }

  /** Infers the version order again, with {@code guaranteed} as additional assumptions. */
  RegisterOrders assuming(Set<VersionSource> guaranteed) {
    Set<VersionSource> all = EnumSet.copyOf(guaranteed);
    all.addAll(assumedGuarantees);
    return new RegisterOrders(sources, all, anomalies);
  }

  /** Returns whether the system reported a revision for every ordered version. */
  boolean hasAllRevisions() {
    return knownOrder.allEdges().stream()
        .allMatch(step -> sources.revisions().of(step.after()) != Revisions.UNKNOWN);
  }

  /**
   * Returns whether {@code steps} are acyclic. Reports each cyclic component as a {@code
   * cyclic-versions} anomaly.
   */
  private boolean isConsistent(List<Edge> steps) {
    DependencyGraph.Builder graph =
        new DependencyGraph.Builder(versions.versionCount(), sources.deadline());
    steps.forEach(step -> graph.add(step.before(), step.after(), Dependency.WW));
    List<int[]> components = graph.build().components(sources.deadline());
    if (components.isEmpty()) {
      return true;
    }
    VersionGraph combined = new VersionGraph(versions.versionCount(), steps);
    components.stream()
        .sorted(Comparator.comparingInt(cycle -> versions.keyOf(cycle[0])))
        .forEach(members -> {
          sources.deadline().check();
          List<Edge> cycle = combined.shortCycle(members);
          List<Integer> witnesses = sources.witnesses(cycle);
          VersionOrderExplainer explainer =
              new VersionOrderExplainer(sources, _ -> false, t -> "T" + (witnesses.indexOf(t) + 1));
          anomalies.add(
              Anomaly.CYCLIC_VERSIONS,
              versions.keyOf(members[0]),
              name -> "the versions of " + name + " form a cycle: " + explainer.describePath(cycle),
              witnesses.toArray(Integer[]::new));
        });
    return false;
  }

  /**
   * Removes redundant edges from the initial state, keeping only those to versions with no other
   * known predecessor.
   */
  private List<Edge> withoutRedundantInitialEdges(List<Edge> steps) {
    BitSet preceded = new BitSet();
    steps.stream()
        .filter(step -> !versions.isInitial(step.before()))
        .forEach(step -> preceded.set(step.after()));
    if (preceded.isEmpty()) {
      return steps;
    }
    return steps.stream()
        .filter(step -> !versions.isInitial(step.before()) || !preceded.get(step.after()))
        .toList();
  }
}
