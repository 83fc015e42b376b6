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
      // If the leader has changed, another node answers these.
      return step().is(EtcdCall.LEASE_TIME_TO_LIVE) || step().is(EtcdCall.LEASE_KEEP_ALIVE);
    }
    // A wait may have ended early. etcd also has a race that omits prev_kv; see docs/findings.
    Symptom symptom = signature.symptom();
    return symptom.kind() != Symptom.Kind.ORDER
        && (symptom.kind() != Symptom.Kind.VALUE
            || !symptom.subject().startsWith("WatchResponse.events")
            || evidence().stream().anyMatch(Step::racesWithEvents));
  }
}
