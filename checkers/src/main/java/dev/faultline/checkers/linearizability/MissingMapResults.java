package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.Doubt;
import dev.faultline.checkers.history.StructuredValues;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import java.util.Optional;

/**
 * Detects an imported history of a {@link MapEntry} that does not show what an update without a
 * result has found. The model presumes an answer, so a violation may be spurious.
 */
final class MissingMapResults {

  private boolean hasDeleteWithoutResult;
  private boolean hasDeleteWithFalse;
  private boolean hasUnsetPreviousValue;
  private boolean hasPreviousValue;

  /** Adds a successful call, as it was recorded. */
  void add(MapEntry model, Call call) {
    String f = Synonyms.canonical(call.f());
    Json result = call.result();
    if (f.equals("delete") && model.returning().contains(MapEntry.EXISTED)) {
      hasDeleteWithoutResult |= result instanceof Json.Null;
      hasDeleteWithFalse |= result.equals(Json.of(false));
    } else if (!f.equals("cas") && model.returning().contains(f)) {
      boolean isUnset =
          result instanceof Json.Null
              || result.equals(call.argument())
              || (f.equals("delete")
                  ? result instanceof Json.Bool
                  : StructuredValues.isZero(result));
      hasUnsetPreviousValue |= isUnset;
      hasPreviousValue |= !isUnset;
    }
  }

  Optional<Doubt> doubt() {
    if (hasDeleteWithoutResult && !hasDeleteWithFalse) {
      return doubtOfViolation("a delete does not say whether its key existed");
    }
    return hasUnsetPreviousValue && !hasPreviousValue
        ? doubtOfViolation("no update has a result that differs from an unset field")
        : Optional.empty();
  }

  private static Optional<Doubt> doubtOfViolation(String problem) {
    return Optional.of(
        new Doubt(
            problem + "; record more results, or use --model cas-register", /* ofValid= */ false));
  }
}
