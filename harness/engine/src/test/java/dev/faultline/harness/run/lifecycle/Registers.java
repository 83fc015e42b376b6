package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** A register for each key, in memory. */
final class Registers {

  static final Set<Class<? extends Operation>> OPERATIONS =
      Set.of(Operation.Read.class, Operation.Write.class, Operation.CompareAndSet.class);

  final Map<String, Long> values = new HashMap<>();

  Outcome perform(Operation operation) {
    String key = Objects.requireNonNull(operation.key());
    return switch (operation) {
      case Operation.Read _ ->
          new Outcome.Ok(values.containsKey(key) ? Json.of(values.get(key)) : Json.NULL, null);
      case Operation.Write(String _, long value) -> {
        values.put(key, value);
        yield new Outcome.Ok(operation.value(), null);
      }
      case Operation.Transaction _ ->
          throw new IllegalArgumentException("a register cannot " + operation.f());
      case Operation.Other _ ->
          throw new IllegalArgumentException("a register cannot " + operation.f());
      case Operation.CompareAndSet(String _, long expected, long value) -> {
        if (!Objects.equals(values.get(key), expected)) {
          yield new Outcome.Fail(
              new OperationError(OperationError.COMPARE_FAILED, "another value", true));
        }
        values.put(key, value);
        yield new Outcome.Ok(operation.value(), null);
      }
    };
  }
}
