package dev.faultline.harness.differential;

import dev.faultline.workloads.etcd.EtcdCall;
import java.util.List;
import java.util.Optional;

/** One symptom of the answer to step {@code index} of a trial. */
record Mismatch(Trial trial, int index, Signature signature) {

  Step step() {
    return trial.steps().get(index);
  }

  Answer expected() {
    return trial.expected().answers().get(index);
  }

  Answer actual() {
    return trial.actual().answers().get(index);
  }

  /** Returns the steps that can have caused this mismatch. A watch also reports later ones. */
  List<Step> evidence() {
    return step().sets("create_request") ? trial.steps() : trial.steps().subList(0, index + 1);
  }

  /** Returns the steps to execute again. The mismatches of a slow sequence share one repetition. */
  List<Step> repetition() {
    return Sequences.isSlow(evidence()) ? trial.steps() : evidence();
  }

  /** Returns a mismatch of {@code other} that has this symptom, and no further features. */
  Optional<Mismatch> findIn(Trial other) {
    return other.mismatches().stream().filter(each -> each.signature.covers(signature)).findFirst();
  }

  /** Returns whether any step of {@code repetition} has this symptom. */
  boolean recursIn(Trial repetition) {
    return repetition.mismatches().stream()
        .anyMatch(each -> each.signature.symptom().equals(signature.symptom()));
  }

  /**
   * Returns whether two equal servers could have this mismatch by chance, so that it counts only if
   * it repeats.
   */
  boolean mayDependOnTiming() {
    if (trial.hasLostAnswer()
        || trial.expected().isDisturbed()
        || trial.actual().isDisturbed()
        || Sequences.isSlow(evidence())) {
      return true;
    }
    if (!step().is(EtcdCall.WATCH)) {
      // If the leader has changed, a node that lags behind can answer these.
      return (step().is(EtcdCall.LEASE_TIME_TO_LIVE) || step().is(EtcdCall.LEASE_KEEP_ALIVE))
          && actual().error().equals(expected().error());
    }
    int common = Math.min(expected().responses().size(), actual().responses().size());
    boolean mayBeLate =
        expected().responses().subList(0, common).equals(actual().responses().subList(0, common));
    return mayBeLate || mayLackPrevious() || evidence().stream().anyMatch(Step::racesWithEvents);
  }

  /**
   * Returns whether etcd itself can give either answer, however long the client waits. See {@code
   * docs/findings/etcd-watch-prev-kv.md}.
   */
  boolean mayBeEtcdRace() {
    return mayLackPrevious() && signature.symptom().subject().endsWith(".prev_kv");
  }

  private boolean mayLackPrevious() {
    return signature.features().containsAll(List.of("Watch.start_revision", "Watch.prev_kv"))
        && signature.symptom().kind() != Symptom.Kind.VALUE;
  }
}
