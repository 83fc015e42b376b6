package dev.faultline.harness.interpreter;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;

/**
 * An operation together with its outcome.
 *
 * @param node the node to which the client sent it
 * @param finalNode the node to which it was redirected, or else {@code node}
 */
public record FinishedOperation(
    String node,
    String finalNode,
    Operation operation,
    Outcome outcome,
    long invokedNanos,
    long completedNanos) {

  /** Returns whether the system executed the operation. A failed comparison was executed too. */
  public boolean wasServed() {
    return outcome instanceof Outcome.Ok
        || (outcome instanceof Outcome.Fail(OperationError error)
            && error.code().equals(OperationError.COMPARE_FAILED));
  }
}
