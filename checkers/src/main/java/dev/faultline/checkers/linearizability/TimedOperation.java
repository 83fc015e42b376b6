package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.Objects;

/**
 * One operation on one key.
 *
 * @param invocation the index of its invocation in the history
 * @param completion the index of its completion, or {@link Operations#NEVER} if it is indeterminate
 * @param call the call that is passed to the model
 */
public record TimedOperation(int invocation, int completion, Call call) {

  private static final RegisterAccess NO_ACCESS = new RegisterAccess(null, null, null);

  /** Returns whether this operation may take effect at any time after its invocation, or never. */
  public boolean isIndeterminate() {
    return completion == Operations.NEVER;
  }

  /** Returns whether this operation definitely did not take effect and observed nothing. */
  public boolean isFailed() {
    return !isIndeterminate() && call.answer() == Call.Answer.UNKNOWN;
  }

  public boolean precedes(TimedOperation other) {
    return completion < other.invocation;
  }

  /** Returns an indeterminate copy of this operation, without its completion and result. */
  public TimedOperation asIndeterminate() {
    return new TimedOperation(invocation, Operations.NEVER, asIndeterminate(call));
  }

  /**
   * Returns this operation as a register access in {@code model}, or an access with all components
   * null if it is not one.
   */
  public RegisterAccess access(Model<?> model) {
    return Objects.requireNonNullElse(model.access(call), NO_ACCESS);
  }

  public static Call asIndeterminate(Call call) {
    return new Call(call.f(), call.argument(), Json.NULL, Call.Answer.UNKNOWN);
  }
}
