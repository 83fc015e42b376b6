package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Detects a recorder that may omit results with a zero value, as Go's {@code omitempty} does: such
 * a value is written but never returned, and some results are missing.
 */
final class OmittedZeros {

  private final Set<Json> written = new LinkedHashSet<>();
  private final Set<Json> returned = new HashSet<>();
  private final Set<RecordedFunction> functionsWithValues = new HashSet<>();
  private final Set<RecordedFunction> functionsWithOmissions = new HashSet<>();
  private boolean readsNull;

  void addWritten(Json value) {
    if (StructuredValues.isZero(value) && !(value instanceof Json.Null)) {
      written.add(value);
    }
  }

  /** Adds an operation that has succeeded, and has not reported an absent key. */
  void addResult(RecordedFunction function, Json argument, Json result, EventFields fields) {
    boolean isRead = function.canonical.equals("read");
    if (!isRead && !PreviousValues.isUpdate(function)) {
      return;
    }
    if (!fields.has(EventMember.RESULT) && !(isRead && fields.has(EventMember.VALUE))) {
      functionsWithOmissions.add(function);
    } else if (result instanceof Json.Null) {
      readsNull |= isRead;
    } else if (StructuredValues.isZero(result)) {
      if (isRead || result.equals(fields.get(EventMember.RESULT))) {
        returned.add(result);
      }
    } else if (!result.equals(argument) && !StructuredValues.isAcknowledgment(result)) {
      functionsWithValues.add(function);
    }
  }

  Optional<Doubt> doubt() {
    if (readsNull
        || functionsWithOmissions.stream()
            .noneMatch(
                each -> each.canonical.equals("read") || functionsWithValues.contains(each))) {
      return Optional.empty();
    }
    return written.stream()
        .filter(zero -> !returned.contains(zero))
        .findFirst()
        .map(zero ->
            new Doubt(
                "%s is written but never returned, so an omitted result may stand for it; record every result, also null"
                    .formatted(JsonWriter.toString(zero)),
                /* ofValid= */ false));
  }
}
