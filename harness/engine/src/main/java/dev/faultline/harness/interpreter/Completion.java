package dev.faultline.harness.interpreter;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.service.ClientErrors;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of an operation. The factory methods ensure that a faulty client cannot make the
 * history claim more than is known.
 *
 * @param outcome the outcome to record
 */
record Completion(Outcome outcome) {

  private static final String NO_CLIENT_CODE = "no-client";
  private static final String HARNESS_DEADLINE_CODE = "harness-deadline";

  /**
   * Returns the completion for a client's response, which may be an outcome, an exception, or
   * neither.
   */
  static Completion fromResponse(
      Operation operation, @Nullable Outcome outcome, @Nullable Throwable thrown) {
    if (thrown != null) {
      return ofClientContractViolation("the client threw " + thrown);
    }
    if (outcome == null) {
      return ofClientContractViolation("the client completed without an outcome");
    }
    if (outcome instanceof Outcome.Fail(OperationError error)
        && !error.definite()
        && !operation.isReadOnly()) {
      // Accepting this would let a checker report a violation if the "failed" write took effect.
      return ofClientContractViolation(
          "the client called a %s failed for an error that does not prove it: %s: %s"
              .formatted(operation.f(), error.code(), error.message()));
    }
    return new Completion(outcome);
  }

  /**
   * Returns a definite failure for an operation that was never sent because no client could be
   * opened.
   */
  static Completion noClient(String reason) {
    return new Completion(new Outcome.Fail(new OperationError(NO_CLIENT_CODE, reason, true)));
  }

  /**
   * Returns the completion for an operation that missed its deadline. The outcome is unknown,
   * except that a read counts as failed, since it changes nothing either way.
   */
  static Completion timedOut(Operation operation, @Nullable String timeoutText) {
    OperationError error =
        new OperationError(
            HARNESS_DEADLINE_CODE, "no answer from the client within " + timeoutText, false);
    return new Completion(
        operation.isReadOnly() ? new Outcome.Fail(error) : new Outcome.Info(error));
  }

  private static Completion ofClientContractViolation(String message) {
    return new Completion(
        new Outcome.Info(new OperationError(ClientErrors.DEFECT, message, false)));
  }

  boolean isIndeterminate() {
    return outcome instanceof Outcome.Info;
  }

  /**
   * Returns whether the client must be discarded, because it may still be busy with the operation
   * or is defective.
   */
  boolean invalidatesClient() {
    return isIndeterminate()
        || (outcome instanceof Outcome.Fail(OperationError error)
            && error.code().equals(HARNESS_DEADLINE_CODE));
  }

  /**
   * Returns whether the operation was rejected: never sent, or refused for a reason other than a
   * failed comparison. A thread backs off after a rejection. Rejections are almost instant, so the
   * threads of a rejecting node would otherwise be idle more often and take operations away from
   * the others.
   */
  boolean isRejected() {
    return outcome instanceof Outcome.Fail(OperationError error)
        && error.definite()
        && !error.code().equals(OperationError.COMPARE_FAILED);
  }
}
