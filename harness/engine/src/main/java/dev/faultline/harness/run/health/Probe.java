package dev.faultline.harness.run.health;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.recovery.Reply;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Sends requests that are not part of the workload. Confined to the scheduler's thread. */
final class Probe {

  private static final Duration DIAGNOSIS_TIMEOUT = Duration.ofSeconds(30);

  private Probe() {}

  /** Invokes {@code operation} over a new connection. */
  static CompletionStage<Outcome> invoke(ClientFactory clients, String node, Operation operation) {
    return clients
        .open(node)
        .thenCompose(client -> client.invoke(operation).whenComplete((_, _) -> client.close()));
  }

  static Reply reply(String node, Outcome outcome) {
    return switch (outcome) {
      case Outcome.Ok _ -> Reply.of(node, EventType.OK, null);
      case Outcome.Fail(OperationError error) -> Reply.of(node, EventType.FAIL, error);
      case Outcome.Info(OperationError error) -> Reply.of(node, EventType.INFO, error);
    };
  }

  static Reply unanswered(String node, String message) {
    return new Reply(node, EventType.INFO, Reply.NO_OUTCOME, message);
  }

  /**
   * Completes with the {@linkplain ClientFactory#diagnose driver's own error}, if it fails {@code
   * probe} for one of {@code nodes}. Never fails.
   */
  static CompletionStage<Optional<String>> diagnose(
      Scheduler scheduler, ClientFactory clients, List<String> nodes, Operation probe) {
    long deadlineNanos = scheduler.nowNanos() + DIAGNOSIS_TIMEOUT.toNanos();
    CompletionStage<Optional<String>> result = CompletableFuture.completedFuture(Optional.empty());
    // One node at a time, so that the probes do not compete for a pool.
    for (String node : nodes) {
      result =
          result.thenCompose(error -> {
            Duration left = Duration.ofNanos(deadlineNanos - scheduler.nowNanos());
            return error.isPresent() || !left.isPositive()
                ? CompletableFuture.completedFuture(error)
                : TimedCall.withTimeout(
                    scheduler, left, "diagnosing the driver", () -> clients.diagnose(node, probe));
          });
    }
    return result.exceptionally(_ -> Optional.empty());
  }
}
