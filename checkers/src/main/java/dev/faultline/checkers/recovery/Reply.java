package dev.faultline.checkers.recovery;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.service.ClientErrors;
import org.jspecify.annotations.Nullable;

/** How an operation through {@code node} ended. The code and the message are those of its error. */
public record Reply(String node, EventType outcome, String code, String message) {

  /** The code of a probe that has no outcome from its client. */
  public static final String NO_OUTCOME = "probe-no-answer";

  public static Reply of(String node, EventType outcome, @Nullable OperationError error) {
    return error == null
        ? new Reply(node, outcome, "", "")
        : new Reply(node, outcome, error.code(), error.message());
  }

  boolean isOk() {
    return outcome == EventType.OK;
  }

  /** Returns the level that this reply to {@code operation} shows. */
  ServiceLevel levelShown(WaitFact.Declared operation) {
    if (isOk()) {
      return operation.level();
    }
    return ClientErrors.isResponse(new OperationError(code, message, false))
        ? ServiceLevel.RESPONDS
        : ServiceLevel.NONE;
  }
}
