package dev.faultline.harness.differential;

import com.google.protobuf.Message;
import dev.faultline.workloads.etcd.EtcdCall;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One execution of a sequence on the reference and on another server. */
record Trial(List<Step> steps, Transcript expected, Transcript actual) {

  /**
   * Returns the first step after which the stores may differ, so that later answers cannot be
   * compared.
   */
  OptionalInt divergence() {
    for (int i = 0; i < steps.size(); i++) {
      Answer left = expected.answers().get(i);
      Answer right = actual.answers().get(i);
      if (left.isLost()
          || right.isLost()
          || (steps.get(i) instanceof Step.Request
              && !steps.get(i).isReadOnly()
              && !effectOf(left).equals(effectOf(right)))) {
        return OptionalInt.of(i);
      }
    }
    return OptionalInt.empty();
  }

  /** Returns the fields of the answer to a write that describe the new state. */
  private static List<Object> effectOf(Answer answer) {
    List<Object> effect = new ArrayList<>(List.of(answer.error().isPresent(), answer.revision()));
    answer.responses().forEach(response -> addEffect(response, effect));
    return effect;
  }

  private static void addEffect(Message response, List<Object> effect) {
    Stream.of("succeeded", "deleted", "ID")
        .forEach(name -> effect.add(Messages.get(response, name)));
    for (Message operation : Messages.children(response, "responses")) {
      operation.getAllFields().values().forEach(nested -> addEffect((Message) nested, effect));
    }
  }

  /** Returns the indexes of the requests whose answers can be compared. */
  List<Integer> comparableSteps() {
    OptionalInt divergence = divergence();
    List<Integer> indexes = new ArrayList<>();
    boolean haveStreamsDiverged = false;
    for (int i = 0; i <= divergence.orElse(steps.size() - 1); i++) {
      Answer left = expected.answers().get(i);
      Answer right = actual.answers().get(i);
      if (steps.get(i).is(EtcdCall.WATCH)) {
        // Events may be from after the divergence. A watch that only one server creates shifts the
        // IDs of later ones.
        if (!haveStreamsDiverged
            && ((divergence.isEmpty() && !hasBrokenStream())
                || !left.error().equals(right.error()))) {
          indexes.add(i);
        }
        haveStreamsDiverged |=
            steps.get(i).sets("create_request") && isCreated(left) != isCreated(right);
      } else if (!(left.isLost() && right.isLost())) {
        indexes.add(i);
      }
    }
    return indexes;
  }

  private boolean hasBrokenStream() {
    return IntStream.range(0, steps.size())
        .anyMatch(i ->
            steps.get(i).is(EtcdCall.WATCH)
                && (expected.answers().get(i).error().isPresent()
                    || actual.answers().get(i).error().isPresent()));
  }

  private static boolean isCreated(Answer answer) {
    return answer.responses().stream()
        .limit(1)
        .anyMatch(first -> Messages.has(first, "created") && !Messages.has(first, "canceled"));
  }

  List<Mismatch> mismatches() {
    return comparableSteps().stream()
        .flatMap(i ->
            Symptom.between(expected.answers().get(i), actual.answers().get(i)).stream()
                .map(symptom -> new Mismatch(this, i, new Signature(symptom, featuresOf(i)))))
        .toList();
  }

  /** An early expiry counts against the call that promised a later one. */
  private Set<String> featuresOf(int index) {
    if (steps.get(index) == Step.Action.RENEW_TWICE) {
      return Set.of(EtcdCall.LEASE_KEEP_ALIVE.methodName());
    }
    if (steps.get(index) != Step.Action.AWAIT_EXPIRY) {
      Set<String> features = Features.of(steps, index);
      // The compaction with which every cluster begins is not among the steps.
      if (expected.answers().get(index).isCompacted()) {
        features.add(Features.AFTER + EtcdCall.COMPACT.methodName());
      }
      return features;
    }
    boolean wasRenewed =
        actual.answers().get(index).equals(Answer.of(Answer.Status.EXPIRED_DESPITE_RENEWAL));
    return Set.of((wasRenewed ? EtcdCall.LEASE_KEEP_ALIVE : EtcdCall.LEASE_GRANT).methodName());
  }

  boolean hasLostAnswer() {
    return expected.hasLostAnswer() || actual.hasLostAnswer();
  }
}
