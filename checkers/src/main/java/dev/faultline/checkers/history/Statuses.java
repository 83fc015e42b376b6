package dev.faultline.checkers.history;

import static dev.faultline.checkers.history.EventMember.OUTCOME;

import dev.faultline.checkers.json.Json;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Detects statuses that usually mean success, but that in this file may mean "no response": 0 among
 * the codes of HTTP, none where other operations of the function state their success, and an empty
 * error where others have none.
 */
final class Statuses {

  private final Set<String> functionsWithStatus = new HashSet<>();
  private final Set<String> functionsWithoutStatus = new TreeSet<>();
  private final Set<String> acknowledgedFunctions = new HashSet<>();
  private final Set<String> functionsWithoutResult = new TreeSet<>();
  private boolean hasZero;
  private boolean hasHttpCodes;
  private boolean hasEmptyError;
  private boolean hasNoError;

  /** Adds an operation that is taken to have succeeded. */
  void addSuccess(RecordedFunction function, EventFields fields) {
    hasNoError |= fields.get(EventMember.ERROR) instanceof Json.Null;
    Json result = fields.get(EventMember.RESULT);
    if (result.equals(Json.of(true))
        || (function.canonical.equals("acquire") && !StructuredValues.isZero(result))) {
      addAcknowledgement(function, fields);
    }
    Json status = fields.get(OUTCOME);
    if (status instanceof Json.Int(long code)) {
      hasZero |= code == 0;
      hasHttpCodes |= code / 100 == 2;
    }
    // In a record, a status such as "ok" is taken for the type.
    if (ReportedOutcome.ofStatus(status) == ReportedOutcome.OK
        || (fields.has(EventMember.CALL)
            && ReportedOutcome.of(fields.get(EventMember.TYPE)) == ReportedOutcome.OK)) {
      functionsWithStatus.add(function.name);
    } else if (StructuredValues.isZero(status)
        && !showsResponse(function, fields)
        && !OperationRecords.isPending(fields)) {
      functionsWithoutStatus.add(function.name);
      if (result instanceof Json.Null) {
        functionsWithoutResult.add(function.name);
      }
      hasEmptyError |= fields.get(EventMember.ERROR).equals(Json.of(""));
    }
  }

  /** Adds an operation whose result states its success, as {@code "OK"} does. */
  void addAcknowledgement(RecordedFunction function, EventFields fields) {
    hasNoError |= fields.get(EventMember.ERROR) instanceof Json.Null;
    if (function.role != RecordedFunction.Role.READ) {
      acknowledgedFunctions.add(function.name);
    }
  }

  private static boolean showsResponse(RecordedFunction function, EventFields fields) {
    return fields.get(EventMember.TYPE).equals(Json.of("ok"))
        || fields.get(EventMember.SUCCESS).equals(Json.of(true))
        || (function.role == RecordedFunction.Role.CONDITIONAL
            && fields.get(EventMember.SUCCESS) instanceof Json.Bool)
        || !StructuredValues.isZero(fields.get(EventMember.RESULT))
        || (function.role == RecordedFunction.Role.READ
            && !StructuredValues.isZero(fields.get(EventMember.VALUE)));
  }

  /** A success constrains more than an unknown outcome does, so VALID holds either way. */
  Optional<Doubt> doubt(FieldUsage usage) {
    String name = usage.nameOf(OUTCOME);
    if (hasZero && hasHttpCodes) {
      return Optional.of(
          new Doubt(
              "%1$s:0 may mean no response; declare it with --member %1$s:0=info, or =ok"
                  .formatted(name),
              /* ofValid= */ false));
    }
    if (hasEmptyError && hasNoError) {
      return Optional.of(
          new Doubt(
              "an empty error may be a timeout without a message; record a message, or no error",
              /* ofValid= */ false));
    }
    return Stream.concat(
            functionsWithoutStatus.stream().filter(functionsWithStatus::contains),
            functionsWithoutResult.stream().filter(acknowledgedFunctions::contains))
        .findFirst()
        .map(function ->
            new Doubt(
                "%s has a status only sometimes, so the other calls may have failed; record ok, fail or info for each"
                    .formatted(function),
                /* ofValid= */ false));
  }
}
