package dev.faultline.checkers.replicas;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.history.History;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Compares the hashes that nodes reported for the same position, at any time.
 *
 * <p>One difference proves little: a node may have stalled between updating its hash and its
 * position. Two nodes have diverged if they differ at several positions in a row, or for some time
 * in an idle cluster.
 */
final class HashComparison {

  private static final int MIN_DIFFERING_POSITIONS = 3;

  /** Samples are 250 ms apart, so these span a second. */
  private static final int MIN_IDLE_SAMPLES = 5;

  /** Two nodes at one position. */
  private record Pair(Observation first, Observation second) {

    long position() {
      return first.sample().applied().orElseThrow();
    }

    boolean differs() {
      return !first.sample().hash().equals(second.sample().hash());
    }

    String describe() {
      return "position %d: %s has hash %s, %s has %s"
          .formatted(
              position(),
              first.node(),
              first.sample().hash(),
              second.node(),
              second.sample().hash());
    }
  }

  private final FindingFactory findings;
  private final Map<Long, Map<String, Observation>> byPosition = new HashMap<>();

  /** For two nodes, the positions at which they have differed since they last agreed. */
  private final Map<List<String>, Map<Long, Pair>> differences = new HashMap<>();

  /** Each node's last samples in the idle cluster, as far back as they are equal. */
  private final Map<String, List<Observation>> idleSamples = new TreeMap<>();

  private final Set<Long> comparedPositions = new HashSet<>();
  private Optional<Finding> divergence = Optional.empty();

  HashComparison(History history) {
    this.findings = new FindingFactory(history);
  }

  /** Returns the number of positions at which two nodes were compared. */
  int comparedPositions() {
    return comparedPositions.size();
  }

  /** Compares no later observation with an earlier one, because the log may have been replaced. */
  void reset() {
    byPosition.clear();
  }

  /** Compares an observation with those of other nodes. */
  void add(Observation now) {
    if (divergence.isPresent() || !now.sample().hasComparableHash()) {
      return;
    }
    Map<String, Observation> byNode =
        byPosition.computeIfAbsent(now.sample().applied().orElseThrow(), _ -> new TreeMap<>());
    byNode.remove(now.node());
    for (Observation other : byNode.values()) {
      compare(other.node().compareTo(now.node()) < 0 ? new Pair(other, now) : new Pair(now, other));
    }
    byNode.put(now.node(), now);
  }

  private void compare(Pair pair) {
    comparedPositions.add(pair.position());
    Map<Long, Pair> differing =
        differences.computeIfAbsent(
            List.of(pair.first().node(), pair.second().node()), _ -> new TreeMap<>());
    if (!pair.differs()) {
      differing.clear();
      return;
    }
    differing.putIfAbsent(pair.position(), pair);
    if (differing.size() >= MIN_DIFFERING_POSITIONS && divergence.isEmpty()) {
      divergence = Optional.of(finding(List.copyOf(differing.values())));
    }
  }

  /** Notes an observation that was made after recovery and after the load had ended. */
  void addIdle(Observation now) {
    List<Observation> equal = idleSamples.computeIfAbsent(now.node(), _ -> new ArrayList<>());
    if (!equal.isEmpty() && !equal.getLast().sample().equals(now.sample())) {
      equal.clear();
    }
    equal.add(now);
  }

  /** Compares the final states, and returns the first divergence of the run. */
  Optional<Finding> finish() {
    Map<Long, Observation> firstByPosition = new HashMap<>();
    for (List<Observation> equal : idleSamples.values()) {
      Observation last = equal.getLast();
      if (equal.size() < MIN_IDLE_SAMPLES || !last.sample().hasComparableHash()) {
        continue;
      }
      Observation other = firstByPosition.putIfAbsent(last.sample().applied().orElseThrow(), last);
      if (other != null) {
        Pair pair = new Pair(other, last);
        comparedPositions.add(pair.position());
        if (pair.differs() && divergence.isEmpty()) {
          divergence = Optional.of(finding(List.of(pair)));
        }
      }
    }
    return divergence;
  }

  private Finding finding(List<Pair> pairs) {
    Pair pair = pairs.getFirst();
    int earlier = Math.min(pair.first().event(), pair.second().event());
    int later = Math.max(pair.first().event(), pair.second().event());
    String claim =
        "%s and %s reported different hashes for position %d, seen at %s"
            .formatted(
                pair.first().node(), pair.second().node(), pair.position(), findings.timeOf(later));
    return findings
        .violation(ReplicaAnomaly.DIVERGED_CONTENTS, "", () -> claim, earlier, later)
        .with(
            About.NOTHING
                .withNodes(pair.first().node(), pair.second().node())
                .withEntries(pair.position()))
        .withLines(pairs.stream().map(Pair::describe).toList());
  }
}
