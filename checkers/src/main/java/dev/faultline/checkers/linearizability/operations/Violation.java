package dev.faultline.checkers.linearizability.operations;

import dev.faultline.checkers.linearizability.Call;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A violation that is to be put into words.
 *
 * @param kept operations that have no order, by invocation
 * @param blocked the one of them that cannot be placed
 * @param all all operations of the key, also those that failed
 * @param wording names operations and their times
 */
public record Violation(
    List<Operation> kept, Operation blocked, List<Operation> all, Wording wording) {

  /** Returns the operations of the key that may have happened. */
  public List<Operation> possible() {
    return all.stream().filter(operation -> !operation.isFailed()).toList();
  }

  /** Returns those that did not happen; where their values show up, this is where they are from. */
  public List<Operation> failed() {
    return all.stream()
        .filter(
            operation -> operation.isFailed() || operation.call().answer() == Call.Answer.REFUSED)
        .map(operation ->
            new Operation(
                operation.invocation(),
                operation.completion(),
                Operation.unanswered(operation.call())))
        .toList();
  }

  /**
   * A violation in words.
   *
   * @param sentence what happened, without the title and a full stop
   * @param further the operations that it names beside those kept
   * @param impossible the operation with the impossible result; null if it is the blocked one
   */
  public record Explanation(
      ObjectAnomaly kind,
      String sentence,
      List<Operation> further,
      @Nullable Operation impossible) {

    public Explanation(ObjectAnomaly kind, String sentence, List<Operation> further) {
      this(kind, sentence, further, null);
    }

    /** Returns one that names no further operations. */
    public static Optional<Explanation> of(ObjectAnomaly kind, String sentence) {
      return Optional.of(new Explanation(kind, sentence, List.of()));
    }
  }
}
