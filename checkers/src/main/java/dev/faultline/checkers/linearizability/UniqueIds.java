package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.ModelViolation.Explanation;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A model of an ID generator whose only operation, {@code generate}, must never return the same ID
 * twice (Jepsen's {@code unique-ids}).
 */
record UniqueIds() implements BuiltInModel<Set<Json>>, ObjectAlgorithm {

  private static final String GENERATE = "generate";

  @Override
  public String name() {
    return "unique-ids";
  }

  @Override
  public Set<Json> initial() {
    return Set.of();
  }

  @Override
  public @Nullable Set<Json> step(Set<Json> issued, Call call) {
    if (isReadOnly(call)) {
      return issued;
    }
    Set<Json> after = new HashSet<>(issued);
    return after.add(call.result()) ? Collections.unmodifiableSet(after) : null;
  }

  @Override
  public Predicate<Call> newReplayer() {
    Set<Json> issued = new HashSet<>();
    return call -> isReadOnly(call) || issued.add(call.result());
  }

  /**
   * Returns true for a call without a result, because an ID that no client received cannot be a
   * duplicate.
   */
  @Override
  public boolean isReadOnly(Call call) {
    return call.answer() != Call.Answer.OK;
  }

  @Override
  public @Nullable String problem(Call call) {
    if (!call.f().equals(GENERATE)) {
      return UnsupportedCallException.unknownFunctionMessage(name(), call);
    }
    return call.answer() == Call.Answer.OK && call.result() instanceof Json.Null
        ? "generate must return an ID"
        : null;
  }

  /** Decides the history in O(n): it is linearizable unless two operations returned the same ID. */
  @Override
  public Conclusion decide(Operations operations) {
    int[] completed = operations.byCompletion();
    Map<Json, Integer> issued = new HashMap<>();
    for (int operation : completed) {
      Call call = ModelSpace.callOf(operations, operation);
      Integer other =
          call.answer() == Call.Answer.OK ? issued.putIfAbsent(call.result(), operation) : null;
      if (other != null) {
        return Contradiction.of(other, operation);
      }
    }
    return new Ordered(() -> completed);
  }

  @Override
  public Optional<Explanation> explain(ModelViolation violation) {
    TimedOperation duplicate = violation.blocked();
    return violation.counterexample().stream()
        .filter(other -> !other.equals(duplicate))
        .findFirst()
        .flatMap(first ->
            Explanation.of(
                ObjectAnomaly.DUPLICATE_ID,
                "%s, which %s"
                    .formatted(
                        violation
                            .formatter()
                            .describeAt(
                                duplicate.completion(),
                                "received ID "
                                    + OperationFormatter.abbreviatedJson(
                                        duplicate.call().result())),
                        violation
                            .formatter()
                            .describeAt(first.completion(), "had already received"))));
  }
}
