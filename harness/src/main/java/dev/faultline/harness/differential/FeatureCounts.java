package dev.faultline.harness.differential;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import dev.faultline.results.compare.AnswerComparison;
import java.util.List;
import java.util.Set;

/**
 * Counts, for one server and each of the {@link Features}, how its answers compared with the
 * reference's. Not thread-safe.
 */
final class FeatureCounts {

  private final Multiset<String> equal = LinkedHashMultiset.create();
  private final Multiset<String> unequal = LinkedHashMultiset.create();
  private final Multiset<String> unimplemented = LinkedHashMultiset.create();
  private final Multiset<String> diverging = LinkedHashMultiset.create();
  private final Multiset<String> lost = LinkedHashMultiset.create();

  void add(Trial trial) {
    for (int i : trial.comparableSteps()) {
      Set<String> features = Features.of(trial.steps(), i);
      Set<Symptom> symptoms =
          Symptom.between(trial.expected().answers().get(i), trial.actual().answers().get(i));
      (symptoms.isEmpty() ? equal : unequal).addAll(features);
      if (symptoms.stream().anyMatch(each -> each.kind() == Symptom.Kind.UNIMPLEMENTED)) {
        unimplemented.addAll(features);
      }
    }
    trial
        .divergence()
        .ifPresent(i ->
            (trial.hasLostAnswer() ? lost : diverging).addAll(Features.of(trial.steps().get(i))));
  }

  /** Returns whether {@code step} would probably time out or crash a node. */
  boolean isLikelyLost(Step step) {
    return Features.of(step).stream().anyMatch(each -> lost.count(each) > equal.count(each));
  }

  /**
   * Returns whether {@code step} would probably keep the rest of its sequence from being compared.
   */
  boolean isLikelyToDiverge(Step step) {
    return Features.of(step).stream()
        .anyMatch(each -> diverging.count(each) > 2 * equal.count(each));
  }

  /**
   * Returns the entry of the compatibility table for {@code feature}, given the server's
   * differences.
   */
  AnswerComparison.Support support(String feature, List<Signature> differences) {
    if (unimplemented.count(feature) > equal.count(feature)
        && (!equal.contains(feature)
            || differences.stream()
                .anyMatch(
                    each -> Features.mostSpecific(each.features()).equals(List.of(feature))))) {
      return AnswerComparison.Support.NOT_IMPLEMENTED;
    }
    boolean isInvolved =
        differences.stream()
            .anyMatch(each ->
                Features.mostSpecific(each.features()).contains(feature)
                    || each.features().contains(Features.AFTER + feature));
    if (isInvolved
        || (!differences.isEmpty() && unequal.contains(feature) && !equal.contains(feature))) {
      return AnswerComparison.Support.DIFFERENT;
    }
    return equal.contains(feature)
        ? AnswerComparison.Support.SAME
        : AnswerComparison.Support.NOT_TESTED;
  }
}
