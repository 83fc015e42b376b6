package dev.faultline.workloads.requests;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.replicas.RevisionOrder;
import dev.faultline.checkers.replicas.RevisionOrder.Inversion;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Gives the findings of two known etcd bugs their own kinds, so that they do not hide new ones.
 * Both are described in {@code docs/findings}. The names are part of the findings' identifiers.
 */
final class RequestSymptoms {

  private static final String COMPARE_ONLY_SYMPTOM = "stale transaction with only comparisons";
  private static final String REJECTED_TXN_SYMPTOM = "after a rejected transaction";

  /**
   * A node that has missed a write returns lower revisions from then on. Concurrent requests can
   * hide that for a while, but hardly for this many of its responses.
   */
  private static final int MAX_RESPONSES_UNTIL_NOTICED = 30;

  private RequestSymptoms() {}

  /** Returns {@code finding} with its symptom, or unchanged if it shows neither. */
  static Finding classify(Finding finding, History history) {
    if (finding.events().stream()
        .anyMatch(eventIndex -> isStaleCompareOnlyResponse(history, eventIndex))) {
      return finding.withSymptom(
          COMPARE_ONLY_SYMPTOM,
          "; a transaction with only comparisons returned an outdated revision");
    }
    Optional<Inversion> inversion = RevisionOrder.firstInversion(history);
    int end = finding.events().isEmpty() ? 0 : finding.events().getLast();
    boolean nodesDisagree =
        RevisionBounds.reported(finding)
            && finding.events().stream().map(history::node).distinct().count() > 1;
    for (int i = 0; i < end; i++) {
      if (history.type(i) == EventType.INVOKE && mayBeRejectedLocally(history, i)) {
        int transaction = i;
        boolean isInGroup =
            isRejectedAsOutOfRange(history, i) && Objects.equals(finding.key(), history.key(i));
        if (isInGroup
            || (nodesDisagree && isRejectedAsOutOfRange(history, i))
            || inversion.filter(found -> follows(history, found, transaction)).isPresent()) {
          return finding.withSymptom(
              REJECTED_TXN_SYMPTOM,
              "; earlier, %s received transaction #%d, which writes and reads a compacted or future revision"
                  .formatted(history.node(i), i));
        }
      }
    }
    return finding;
  }

  private static Optional<StoreRequest> parseIfTransaction(History history, int invocationIndex) {
    return history.value(invocationIndex) instanceof Json.Obj request
            && request.members().containsKey(StoreRequest.IF)
        ? Optional.of(new StoreRequest(request))
        : Optional.empty();
  }

  private static boolean isStaleCompareOnlyResponse(History history, int eventIndex) {
    if (history.type(eventIndex) != EventType.OK
        || history.f(eventIndex).equals(UncheckedOperation.NAME)) {
      return false;
    }
    int invocationIndex = history.counterpart(eventIndex);
    return parseIfTransaction(history, invocationIndex)
            .filter(StoreRequest::onlyCompares)
            .isPresent()
        && IntStream.range(0, invocationIndex)
            .anyMatch(before ->
                responseRevisionOrZero(history, before)
                    > responseRevisionOrZero(history, eventIndex));
  }

  private static long responseRevisionOrZero(History history, int eventIndex) {
    return history.type(eventIndex) == EventType.OK
            && Members.member(history.value(eventIndex), StoreModel.REVISION)
                instanceof Json.Int(long value)
        ? value
        : 0;
  }

  /**
   * Returns whether the invocation is a transaction that writes and reads a past revision, and that
   * was rejected for that revision or got no response.
   */
  private static boolean mayBeRejectedLocally(History history, int invocationIndex) {
    int completion = history.counterpart(invocationIndex);
    return (completion < 0
            || history.type(completion) == EventType.INFO
            || isRejectedAsOutOfRange(history, invocationIndex))
        && parseIfTransaction(history, invocationIndex)
            .filter(RequestType.PAST_READ::occursIn)
            .filter(StoreRequest::writes)
            .isPresent();
  }

  private static boolean isRejectedAsOutOfRange(History history, int invocationIndex) {
    int completion = history.counterpart(invocationIndex);
    OperationError error = completion < 0 ? null : history.error(completion);
    // Earlier releases recorded the refusal as an error.
    return error != null
        ? error.code().equals("out-of-range")
        : completion >= 0 && Refusal.isOutOfRange(history.value(completion));
  }

  /** Returns whether {@code inversion} involves the transaction's node, and comes soon after it. */
  private static boolean follows(History history, Inversion inversion, int transactionIndex) {
    String node = history.node(transactionIndex);
    return inversion.later() > transactionIndex
        && IntStream.of(inversion.earlier(), inversion.later())
            .anyMatch(eventIndex -> Objects.equals(node, history.node(eventIndex)))
        && IntStream.range(transactionIndex, inversion.later())
                .filter(eventIndex ->
                    history.type(eventIndex) == EventType.OK
                        && Objects.equals(node, history.node(eventIndex)))
                .count()
            <= MAX_RESPONSES_UNTIL_NOTICED;
  }
}
