package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The input for explaining a violation.
 *
 * @param counterexample a non-linearizable set of operations, sorted by invocation
 * @param blocked the operation in {@code counterexample} that cannot be linearized
 * @param all all operations on the key, including failed ones
 * @param formatter formats operations and times
 */
public record ModelViolation(
    List<TimedOperation> counterexample,
    TimedOperation blocked,
    List<TimedOperation> all,
    OperationFormatter formatter) {

  /** Returns the operations on the key that did not definitely fail. */
  public List<TimedOperation> nonFailed() {
    return all.stream().filter(operation -> !operation.isFailed()).toList();
  }

  /**
   * Returns the failed and refused operations, with their outcomes erased. They identify the source
   * of a value in an aborted read.
   */
  public List<TimedOperation> failed() {
    return all.stream()
        .filter(
            operation -> operation.isFailed() || operation.call().answer() == Call.Answer.REFUSED)
        .map(operation ->
            new TimedOperation(
                operation.invocation(),
                operation.completion(),
                TimedOperation.asIndeterminate(operation.call())))
        .toList();
  }

  /**
   * The explanation of a violation.
   *
   * @param sentence what happened, without the anomaly's title or a final period
   * @param additionalOperations the operations that the sentence mentions in addition to those of
   *     the counterexample
   * @param impossible the operation with the impossible result, or null if it is the blocked one
   * @param legacyKind the kind that earlier releases gave the same violation
   */
  public record Explanation(
      ObjectAnomaly kind,
      String sentence,
      List<TimedOperation> additionalOperations,
      @Nullable TimedOperation impossible,
      ObjectAnomaly legacyKind) {

    public Explanation(
        ObjectAnomaly kind,
        String sentence,
        List<TimedOperation> additionalOperations,
        @Nullable TimedOperation impossible) {
      this(kind, sentence, additionalOperations, impossible, kind);
    }

    public Explanation(
        ObjectAnomaly kind, String sentence, List<TimedOperation> additionalOperations) {
      this(kind, sentence, additionalOperations, null);
    }

    /** Returns an explanation that mentions no further operations. */
    public static Optional<Explanation> of(ObjectAnomaly kind, String sentence) {
      return Optional.of(new Explanation(kind, sentence, List.of()));
    }
  }
}
