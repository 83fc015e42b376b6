package dev.faultline.checkers.linearizability.objects;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.operations.Operation;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.UnsuitableCallException;
import dev.faultline.checkers.linearizability.operations.Violation;
import dev.faultline.checkers.linearizability.operations.Violation.Explanation;
import dev.faultline.checkers.linearizability.operations.Wording;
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
public record UniqueIds() implements BuiltInModel<Set<Json>>, ObjectAlgorithm {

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
  public @Nullable Set<Json> step(Set<Json> given, Call call) {
    if (isReadOnly(call)) {
      return given;
    }
    Set<Json> after = new HashSet<>(given);
    return after.add(call.result()) ? Collections.unmodifiableSet(after) : null;
  }

  @Override
  public Predicate<Call> inPlace() {
    Set<Json> given = new HashSet<>();
    return call -> isReadOnly(call) || given.add(call.result());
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
      return UnsuitableCallException.unknownFunction(name(), call);
    }
    return call.answer() == Call.Answer.OK && call.result() instanceof Json.Null
        ? "generate must return an ID"
        : null;
  }

  /** Decides the history in O(n): it is linearizable unless two operations returned the same ID. */
  @Override
  public Conclusion decide(Operations operations) {
    int[] completed = operations.byCompletion();
    Map<Json, Integer> given = new HashMap<>();
    for (int operation : completed) {
      Call call = operations.callOf(operation);
      Integer other =
          call.answer() == Call.Answer.OK ? given.putIfAbsent(call.result(), operation) : null;
      if (other != null) {
        return Contradiction.of(other, operation);
      }
    }
    return new Ordered(() -> completed);
  }

  @Override
  public Optional<Explanation> explain(Violation violation) {
    Operation again = violation.blocked();
    return violation.kept().stream()
        .filter(other -> !other.equals(again))
        .findFirst()
        .flatMap(first ->
            Explanation.of(
                ObjectAnomaly.DUPLICATE_ID,
                "%s, which %s"
                    .formatted(
                        violation
                            .wording()
                            .describeAt(
                                again.completion(),
                                "received ID " + Wording.text(again.call().result())),
                        violation
                            .wording()
                            .describeAt(first.completion(), "had already received"))));
  }
}
