package dev.faultline.harness.run.health;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.service.ClientErrors;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.log.LogOperation;
import dev.faultline.workloads.objects.QueueOperation;
import dev.faultline.workloads.rules.NamedOperation;

/** The level of service that a node gives to clients, from the lowest to the highest. */
public enum ServiceLevel {
  /** The node cannot be reached, or does not speak the clients' protocol. */
  NONE,
  /** The node responds with an error, as a follower may. */
  RESPONDS,
  /** The node executes operations other than writes. */
  READS,
  /** The node executes writes. */
  WRITES;

  /** Returns the level that a success of {@code operation} shows. */
  static ServiceLevel requiredBy(Operation operation) {
    boolean writes =
        !(operation instanceof Operation.Other)
            || operation instanceof StoredOperation
            || operation instanceof NamedOperation
            || operation instanceof LogOperation.Send
            || operation instanceof QueueOperation.Enqueue;
    return writes && !operation.isReadOnly() ? WRITES : READS;
  }

  /** Returns the level that {@code outcome} of {@code operation} shows. */
  static ServiceLevel shownBy(Operation operation, Outcome outcome) {
    return switch (outcome) {
      case Outcome.Ok unused -> requiredBy(operation);
      case Outcome.Fail(OperationError error) -> shownBy(error);
      case Outcome.Info(OperationError error) -> shownBy(error);
    };
  }

  private static ServiceLevel shownBy(OperationError error) {
    return ClientErrors.isResponse(error) ? RESPONDS : NONE;
  }

  boolean isAtLeast(ServiceLevel other) {
    return compareTo(other) >= 0;
  }
}
