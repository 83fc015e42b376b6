package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.StatedResult;
import dev.faultline.checkers.history.StructuredValues;
import dev.faultline.checkers.json.Json;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The results by which a map may report an absent key. Some recorders use a zero value for that,
 * and importers give a write that returned null its argument as the result.
 *
 * @param readsNull whether a read has returned null, so that its zero values are real values
 * @param storedZeros the zero values that are real values as the results of updates
 * @param statedArguments the values that a write has really returned if its result is its argument
 */
record AbsentResults(boolean readsNull, Set<Json> storedZeros, Set<Json> statedArguments) {

  static final AbsentResults ANY = new AbsentResults(false, Set.of(), Set.of());

  /**
   * Returns the results that the operations of {@code key} have not ruled out.
   *
   * @param returning the updates that return the previous value
   */
  static AbsentResults of(KeyHistory key, List<String> returning) {
    boolean readsNull = false;
    boolean replacesNull = false;
    boolean hasNullValue = false;
    Set<Json> storedZeros = new HashSet<>();
    Set<Json> stated = new HashSet<>();
    Set<Json> repeated = new HashSet<>();
    for (int invocation : key.invocations()) {
      TimedOperation operation = key.operation(invocation);
      Call call = operation.call();
      if (call.f().equals("write") && StructuredValues.isZero(call.argument())) {
        storedZeros.add(call.argument());
      }
      if (call.answer() != Call.Answer.OK) {
        continue;
      }
      if (call.result() instanceof Json.Null) {
        readsNull |= call.f().equals("read");
        boolean isWrite = call.f().equals("write") && returning.contains("write");
        replacesNull |= isWrite;
        hasNullValue |= isWrite && key.history().value(operation.completion()) instanceof Json.Null;
      } else if (call.result().equals(call.argument())) {
        boolean isStated = StatedResult.ARGUMENT.isIn(key.history().meta(operation.completion()));
        (isStated ? stated : repeated).add(call.result());
      }
    }
    if (hasNullValue) {
      stated.addAll(repeated); // The value of a completion is its result.
    } else {
      stated.removeAll(repeated);
    }
    if (!replacesNull) {
      // A write of a zero value may have returned it for the absent key.
      stated.removeAll(storedZeros);
      storedZeros.clear();
    }
    storedZeros.remove(Json.of(false)); // It may be the flag of a delete that found nothing.
    return new AbsentResults(readsNull, storedZeros, stated);
  }

  /** Returns whether the result of {@code call}, which is not null, may mean an absent key. */
  boolean includes(Call call) {
    Json result = call.result();
    if (call.f().equals("read")) {
      return !readsNull && StructuredValues.isZero(result);
    }
    return result.equals(call.argument())
        ? !statedArguments.contains(result)
        : StructuredValues.isZero(result) && !storedZeros.contains(result);
  }
}
