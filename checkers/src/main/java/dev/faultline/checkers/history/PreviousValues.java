package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects updates that return the previous value, where that looks like an outcome or an unset
 * field, as 0, {@code false} and {@code "ok"} do. Such a result counts as a value if some operation
 * writes it, and if the results of updates vary. Only the whole file shows that.
 */
final class PreviousValues {
  private static final int MAX_VALUES = 100;
  private static final List<String> UPDATES = List.of("write", "append", "delete");

  /** The ambiguous values that the first pass has found among both arguments and results. */
  private final Set<Json> confirmed;

  /** Whether the first pass has shown that a write without a result has found no value. */
  final boolean unsetMeansAbsent;

  private final Set<Json> written = new HashSet<>();
  private final Set<Json> returned = new HashSet<>();
  private @Nullable Json firstResult;
  private boolean resultsVary;
  private boolean writesReturnValues;
  private boolean hasUnsetResults;

  PreviousValues() {
    this(Set.of(), false);
  }

  private PreviousValues(Set<Json> confirmed, boolean unsetMeansAbsent) {
    this.unsetMeansAbsent = unsetMeansAbsent;
    this.confirmed = confirmed;
  }

  void addWritten(Json value) {
    addIfAmbiguous(written, value);
  }

  /** Adds the separate result of an operation without an error. */
  void addResult(RecordedFunction function, Json argument, Json result) {
    if (isUpdate(function)) {
      firstResult = firstResult == null ? result : firstResult;
      resultsVary |= !result.equals(firstResult);
      addIfAmbiguous(returned, result);
      writesReturnValues |=
          function.role == RecordedFunction.Role.WRITE
              && !(result instanceof Json.Null || result.equals(argument) || isAmbiguous(result));
    }
  }

  /** Adds a write whose result is omitted or empty. */
  void addUnsetResult() {
    hasUnsetResults = true;
  }

  boolean needsSecondPass() {
    return !found().isEmpty() || (writesReturnValues && hasUnsetResults);
  }

  PreviousValues forSecondPass() {
    return new PreviousValues(found(), writesReturnValues);
  }

  private Set<Json> found() {
    Set<Json> found = new HashSet<>(resultsVary ? returned : Set.of());
    found.retainAll(written);
    return found;
  }

  boolean isPreviousValue(RecordedFunction function, Json result) {
    return !confirmed.isEmpty() && confirmed.contains(result) && isUpdate(function);
  }

  static boolean isUpdate(RecordedFunction function) {
    return UPDATES.contains(function.canonical) && !function.ignored.contains(EventMember.RESULT);
  }

  private static void addIfAmbiguous(Set<Json> values, Json value) {
    if (values.size() < MAX_VALUES && isAmbiguous(value)) {
      values.add(value);
    }
  }

  private static boolean isAmbiguous(Json value) {
    return value instanceof Json.Bool
        || (StructuredValues.isZero(value) && !(value instanceof Json.Null))
        || ReportedOutcome.of(value) != null;
  }
}
