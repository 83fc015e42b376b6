package dev.faultline.checkers.recognition;

import dev.faultline.checkers.history.EtcdRecord;
import dev.faultline.checkers.history.EventSyntax;
import dev.faultline.checkers.json.Json;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The shape of an argument or result, in enough detail to distinguish models. */
enum ValueForm {
  NULL,
  INTEGER,
  TEXT,
  /** Any other scalar value. */
  SCALAR,
  /** A pair that may be a version and a value: {@code [7, x]}. */
  VERSIONED,
  /** A pair with a null placeholder for the version: {@code [null, x]}. */
  UNVERSIONED,
  /** An empty list, which may also be an empty transaction. */
  EMPTY,
  LIST,
  /** A list of micro-operations: {@code [["r", k, null], ["w", k, v]]}. */
  TRANSACTION,
  /** {@code {"from": a, "to": b, "amount": n}}. */
  TRANSFER,
  MAP;

  private static final List<String> MICRO_OPERATION_NAMES =
      List.of(
          "r w append read write get put insert delete scan rp if-value if-version if-mod"
              .split(" "));

  static ValueForm of(Json value) {
    return switch (value) {
      case Json.Null() -> NULL;
      case Json.Int unused -> INTEGER;
      case Json.Text unused -> TEXT;
      case Json.Bool unused -> SCALAR;
      case Json.Real unused -> SCALAR;
      case Json.Decimal unused -> SCALAR;
      case Json.Array(List<Json> values) -> ofList(values);
      case Json.Obj(Map<String, Json> members) ->
          members.keySet().containsAll(List.of("from", "to", "amount")) ? TRANSFER : MAP;
    };
  }

  static ValueForm ofLastElement(Json value) {
    return value instanceof Json.Array(List<Json> values) && !values.isEmpty()
        ? of(values.getLast())
        : of(value);
  }

  private static ValueForm ofList(List<Json> values) {
    if (values.isEmpty()) {
      return EMPTY;
    }
    int steps = 0;
    while (steps < values.size() && isMicroOperation(values.get(steps))) {
      steps++;
    }
    if (steps == values.size()) {
      return TRANSACTION;
    }
    if (values.size() != 2) {
      return LIST;
    }
    return switch (values.getFirst()) {
      case Json.Int unused -> VERSIONED;
      case Json.Null unused -> UNVERSIONED;
      default -> LIST;
    };
  }

  private static boolean isMicroOperation(Json value) {
    return value instanceof Json.Array(List<Json> parts)
        && (parts.size() == 2 || parts.size() == 3)
        && parts.getFirst() instanceof Json.Text(String name)
        && (MICRO_OPERATION_NAMES.contains(EventSyntax.microOperation(name))
            || EtcdRecord.STEPS.contains(name));
  }

  /** The shapes of one function's arguments and results. */
  static final class FunctionSignature {

    final Set<ValueForm> arguments = EnumSet.noneOf(ValueForm.class);
    final Set<ValueForm> results = EnumSet.noneOf(ValueForm.class);

    /** Returns whether the function had results, and all of them had one of these shapes. */
    boolean returnsOnly(Set<ValueForm> forms) {
      return !results.isEmpty() && forms.containsAll(results);
    }

    boolean returnsAny(Set<ValueForm> forms) {
      return results.stream().anyMatch(forms::contains);
    }

    boolean takesAny(Set<ValueForm> forms) {
      return arguments.stream().anyMatch(forms::contains);
    }
  }
}
