package dev.faultline.checkers.service;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.stats.OperationProperties;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The outcomes of one kind of operation during one {@link FollowUp}. Not thread-safe. */
public final class Trial {
  /** Faultline itself may have been suspended for the whole follow-up. */
  private static final int MIN_FAILURES = 3;

  /** The highest probability of a series of failures under load that is not put down to chance. */
  private static final double SIGNIFICANCE = 1e-4;

  private final OperationKind kind;
  private final FollowUp followUp;
  private final int requiredNodes;

  /** The successes in a row that the first node must have. */
  private final int requiredStreak;

  private final Map<String, Integer> streaksByNode = new LinkedHashMap<>();
  private final Set<String> servingNodes = new LinkedHashSet<>();
  private final SortedMap<String, Integer> failuresByNode = new TreeMap<>();
  private final Map<String, Attempt> lastFailuresByNode = new LinkedHashMap<>();
  private @Nullable Attempt lastFailure;
  private long successes;
  private long failures;

  /** The failures that did not just find a lock held, and those of them that followed a success. */
  private long errors;

  private long relapses;

  Trial(OperationKind kind, FollowUp followUp, int likelyNodes) {
    this.kind = kind;
    this.followUp = followUp;
    boolean isOfKind = followUp.target() == FollowUp.Target.KIND;
    this.requiredNodes = isOfKind ? likelyNodes : 1;
    this.requiredStreak = isOfKind && kind.mustShowStreak() ? OperationKind.RELIABLE_STREAK : 1;
  }

  void add(Attempt attempt) {
    String node = attempt.node();
    if (!attempt.isFailure()) {
      successes++;
      if (streaksByNode.merge(node, 1, Integer::sum) >= requiredStreak || !servingNodes.isEmpty()) {
        servingNodes.add(node);
      }
      return;
    }
    failures++;
    failuresByNode.merge(node, 1, Integer::sum);
    lastFailuresByNode.put(node, attempt);
    lastFailure = attempt;
    if (!attempt.foundLockHeld()) {
      errors++;
      relapses += streaksByNode.remove(node) == null ? 0 : 1;
    }
  }

  /** Returns whether {@code node} has shown that it serves. */
  public boolean isServedBy(String node) {
    return servingNodes.contains(node);
  }

  /** Returns whether as many nodes as expected have served the repeated request. */
  public boolean isComplete() {
    return servingNodes.size() >= requiredNodes;
  }

  /** Returns whether one node serves, and the others may refuse because they are followers. */
  public boolean mayBeReservedForLeader() {
    return servingNodes.size() == 1
        && kind.servingNodes.count() == 1
        && lastFailuresByNode.values().stream()
            .allMatch(
                last -> isServedBy(last.node()) || kind.servingNodes.mayBeFollowerRefusal(last));
  }

  double failureRate() {
    return successes == 0 ? 0 : (double) failures / (successes + failures);
  }

  /** Judges a repeated request. Nothing else was sent, so no load explains a failure. */
  Optional<Property> judgeRepetition() {
    return isComplete() || mayBeReservedForLeader() || failures < MIN_FAILURES
        ? Optional.empty()
        : report(failingNodes(), failures);
  }

  /** Judges a kind under load, where working operations fail with {@code usualFailureRate}. */
  Optional<Property> judgeWorkload(double usualFailureRate) {
    boolean keepsRelapsing =
        kind.isUnreliable() && relapses >= MIN_FAILURES && errors > 2 * successes;
    Set<String> nodes = keepsRelapsing ? failuresByNode.keySet() : failingNodes();
    int count = nodes.stream().mapToInt(node -> failuresByNode.getOrDefault(node, 0)).sum();
    return (keepsRelapsing || kind.isFailing(followUp.startNanos(), kind.servingNodes.count()))
            && Math.pow(usualFailureRate, count) <= SIGNIFICANCE
        ? report(nodes, count)
        : Optional.empty();
  }

  /** A node that no client has tried is not failing. */
  private Set<String> failingNodes() {
    Set<String> nodes = new LinkedHashSet<>(failuresByNode.keySet());
    nodes.removeAll(servingNodes);
    return nodes;
  }

  private Optional<Property> report(Set<String> nodes, long count) {
    if (lastFailure == null || lastFailure.error() == null) {
      return Optional.empty();
    }
    String subject = kind.name;
    if (followUp.target() != FollowUp.Target.WORKLOAD && !lastFailure.keys().isEmpty()) {
      subject += " of " + String.join(", ", lastFailure.keys());
    }
    return Optional.of(
        Property.notShown(
            OperationProperties.afterHealing(kind.name),
            ClientErrors.blamesClient(lastFailure.error()) ? Cause.CLIENT : Cause.UNAVAILABLE,
            ServiceRule.describe(
                    subject + " kept failing through " + String.join(", ", nodes),
                    lastFailure.completedNanos() - followUp.startNanos(),
                    count,
                    lastFailure)
                + (successes > 0 && requiredStreak > 1
                    ? ". Some attempts succeeded, but never %s in a row".formatted(requiredStreak)
                    : "")));
  }
}
