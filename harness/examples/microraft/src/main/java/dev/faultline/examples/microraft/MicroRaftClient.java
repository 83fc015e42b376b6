package dev.faultline.examples.microraft;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.system.SimulatedConnection;
import dev.faultline.harness.system.SimulatedConnection.UnreachableException;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import io.microraft.exception.CannotReplicateException;
import io.microraft.exception.IndeterminateStateException;
import io.microraft.exception.NotLeaderException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/**
 * A client of one node. If that node is not the leader, the client follows its redirect once. A
 * non-leader has not applied the operation, so it is still executed at most once.
 */
record MicroRaftClient(String node, Map<String, SimulatedConnection> connections, Duration timeout)
    implements Client {

  @Override
  public CompletionStage<Outcome> invoke(Operation operation) {
    return ask(node, operation)
        .exceptionallyCompose(failure ->
            StageFailure.cause(failure) instanceof NotLeaderException refusal
                    && refusal.getLeader() instanceof Member(String leader)
                    && !leader.equals(node)
                ? ask(leader, operation)
                : CompletableFuture.failedStage(failure))
        .exceptionally(failure -> outcome(operation, StageFailure.cause(failure)));
  }

  /**
   * Sends the operation to one node with half the timeout, so that a request and its redirect
   * together stay within the whole.
   */
  private CompletionStage<Outcome> ask(String target, Operation operation) {
    return Objects.requireNonNull(connections.get(target), target)
        .call(running -> ((MicroRaftNode) running).perform(operation), timeout.dividedBy(2));
  }

  private static Outcome outcome(Operation operation, Throwable failure) {
    OperationError error =
        switch (failure) {
          case NotLeaderException _ -> error("not-leader", failure, true);
          case CannotReplicateException _ -> error("cannot-replicate", failure, true);
          case IndeterminateStateException _ -> error("indeterminate", failure, false);
          case UnreachableException unreachable ->
              error("unavailable", unreachable, !unreachable.sent());
          case TimeoutException _ -> error("timeout", failure, false);
          default -> error("internal", failure, false);
        };
    return error.definite() || operation.isReadOnly()
        ? new Outcome.Fail(error)
        : new Outcome.Info(error);
  }

  private static OperationError error(String code, Throwable failure, boolean definite) {
    return new OperationError(code, failure.toString(), definite);
  }

  @Override
  public CompletionStage<Void> close() {
    return CompletableFuture.completedStage(null);
  }
}
