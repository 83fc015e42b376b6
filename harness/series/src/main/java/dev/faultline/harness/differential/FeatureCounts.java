package dev.faultline.harness.differential;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import dev.faultline.results.compare.AnswerComparison;
import dev.faultline.workloads.etcd.EtcdCall;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Counts, for one server and each of the {@link Features}, how its answers compared with the
 * reference's. Not thread-safe.
 */
final class FeatureCounts {

  private static final String WATCH = EtcdCall.WATCH.methodName();

  private final Multiset<String> equal = LinkedHashMultiset.create();

  private final Multiset<String> diverging = LinkedHashMultiset.create();
  private final Multiset<String> lost = LinkedHashMultiset.create();

  void add(Trial trial) {
    for (int i : trial.comparableSteps()) {
      if (trial.expected().answers().get(i).equals(trial.actual().answers().get(i))) {
        equal.addAll(ofCall(trial.steps().get(i)));
        for (Step earlier : trial.steps().subList(0, i)) {
          if (earlier instanceof Step.Action action) {
            equal.add(Features.AFTER + action.label);
          }
        }
      }
    }
    trial
        .divergence()
        .ifPresent(
            i -> (trial.hasLostAnswer() ? lost : diverging).addAll(ofCall(trial.steps().get(i))));
  }

  /**
   * Leaves out the features of a transaction's operations, whose branch may not be taken. The
   * transactions that create many keys are unconditional.
   */
  private static Set<String> ofCall(Step step) {
    SequencedSet<String> features = Features.of(step);
    return Sets.filter(
        features,
        each ->
            Features.callOf(each).equals(features.getFirst()) || each.equals(Features.MANY_KEYS));
  }

  /** Returns whether {@code step} would probably time out or crash a node. */
  boolean isLikelyLost(Step step) {
    return !lost.isEmpty()
        && Features.of(step).stream().anyMatch(each -> lost.count(each) > equal.count(each));
  }

  /**
   * Returns whether {@code step} would probably keep the rest of its sequence from being compared.
   */
  boolean isLikelyToDiverge(Step step) {
    return !diverging.isEmpty()
        && ofCall(step).stream().anyMatch(each -> diverging.count(each) > 2 * equal.count(each));
  }

  /**
   * Returns the entry of the compatibility table for {@code feature}, given the server's
   * differences.
   *
   * @param common the features that Kubernetes uses
   */
  AnswerComparison.Support support(
      String feature, List<Signature> differences, Set<String> common) {
    for (Signature difference : differences) {
      List<String> causes = Features.mostSpecific(difference.features());
      if (difference.symptom().kind() == Symptom.Kind.UNIMPLEMENTED
          && causes.size() == 1
          && feature.startsWith(causes.getFirst())) {
        return AnswerComparison.Support.NOT_IMPLEMENTED;
      }
    }
    if (differences.stream().anyMatch(each -> isCause(feature, each, common))) {
      return AnswerComparison.Support.DIFFERENT;
    }
    // etcd sends these notifications every ten minutes, so a comparison sees none.
    return equal.contains(feature) && !feature.equals("Watch.progress_notify")
        ? AnswerComparison.Support.SAME
        : AnswerComparison.Support.NOT_TESTED;
  }

  private static boolean isCause(String feature, Signature difference, Set<String> common) {
    // A watch needs writes to have events at all. A write with a wrong effect also shows in reads.
    if (difference.features().contains(Features.AFTER + feature)) {
      return !difference.features().contains(WATCH) || feature.startsWith(WATCH);
    }
    // A difference that needs a rare option does not concern those who use only the common ones.
    List<String> needed = Features.mostSpecific(difference.features());
    return needed.contains(feature)
        && (!common.contains(feature)
            || needed.stream()
                .allMatch(each -> common.contains(each) || each.startsWith(Features.AFTER)));
  }
}
