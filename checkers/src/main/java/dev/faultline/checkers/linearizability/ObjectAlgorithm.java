package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.linearizability.ModelViolation.Explanation;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An optional extension of a model: a specialized algorithm that decides suitable histories without
 * a search, and explanations of the object's anomalies.
 *
 * <p>The algorithm must be sound. {@link Ordered} means that a linearization was found and
 * verified, or that a theorem guarantees one. {@link Contradiction} identifies operations that have
 * no linearization. Histories that the algorithm cannot decide are left to the search.
 */
public interface ObjectAlgorithm {

  Conclusion decide(Operations operations);

  /**
   * Returns a mutable instance of the object for replaying a sequence of calls, or null if the
   * model's states are small. The predicate applies each call and returns whether it is legal. It
   * agrees with the model, but avoids copying a state whose size can be proportional to the
   * history.
   */
  default @Nullable Predicate<Call> newReplayer() {
    return null;
  }

  /**
   * Explains a violation, whichever algorithm found it. Returns empty if the generic list of
   * operations is the best explanation.
   */
  default Optional<Explanation> explain(ModelViolation violation) {
    return Optional.empty();
  }

  sealed interface Conclusion {}

  /**
   * A linearization exists. The supplier computes it on demand, omitting the indeterminate
   * operations that it does not need.
   */
  record Ordered(Supplier<int[]> order) implements Conclusion {}

  /**
   * No linearization exists, because the operations of the witness have none, with or without the
   * other operations.
   *
   * @param witness the contradictory operations, or an empty list if the algorithm does not
   *     identify them
   * @param explainer explains the violation, or returns empty if a list of the operations is enough
   */
  record Contradiction(
      List<Integer> witness, Function<ModelViolation, Optional<Explanation>> explainer)
      implements Conclusion {

    public static Contradiction of(int... operations) {
      return of(Arrays.stream(operations).boxed());
    }

    public static Contradiction of(Stream<Integer> operations) {
      return new Contradiction(operations.sorted().distinct().toList(), _ -> Optional.empty());
    }

    public IntStream operations() {
      return witness.stream().mapToInt(i -> i);
    }

    /** Returns a copy that is explained by {@code sentence} and refers to no further operations. */
    public Contradiction describedAs(
        ObjectAnomaly kind, Function<OperationFormatter, String> sentence) {
      return withExplainer(
          violation -> Explanation.of(kind, sentence.apply(violation.formatter())));
    }

    /** Returns a copy that is explained by {@code newExplainer}. */
    public Contradiction withExplainer(
        Function<ModelViolation, Optional<Explanation>> newExplainer) {
      return new Contradiction(witness, newExplainer);
    }
  }

  /** The algorithm cannot decide this history. */
  record Undecided() implements Conclusion {}

  Conclusion UNDECIDED = new Undecided();
}
