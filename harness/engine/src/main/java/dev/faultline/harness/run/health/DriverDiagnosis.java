package dev.faultline.harness.run.health;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.recovery.Excuse;
import dev.faultline.checkers.service.ClientErrors;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Asks the clients whether their {@linkplain ClientFactory#diagnose own errors} explain a wait for
 * the cluster that has timed out. Until then it sets no timer and sends nothing, so it does not
 * change a simulated run that recovers. Confined to the scheduler's thread.
 */
final class DriverDiagnosis {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Scheduler scheduler;

  /** For each node, when each error code last occurred. */
  private final Map<String, Map<String, Long>> errorNanos = new LinkedHashMap<>();

  DriverDiagnosis(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  void observe(String node, Outcome outcome) {
    switch (outcome) {
      case Outcome.Ok unused -> {}
      case Outcome.Fail(OperationError error) -> add(node, error.code());
      case Outcome.Info(OperationError error) -> add(node, error.code());
    }
  }

  private void add(String node, String code) {
    if (!code.equals(ClientErrors.DRIVER_TIMEOUT)
        && !code.equals(BlockingClients.NOT_SENT_CODE)
        && !code.equals(OperationError.COMPARE_FAILED)) {
      errorNanos
          .computeIfAbsent(node, unused -> new LinkedHashMap<>())
          .put(code, scheduler.nowNanos());
    }
  }

  /**
   * Completes with an excuse if the driver fails {@code probe} for one of {@code nodes}. Never
   * fails.
   *
   * @param sinceNanos when the wait began; only the errors of its second half count
   */
  CompletionStage<Optional<Excuse>> excuse(
      ClientFactory clients, List<String> nodes, Operation probe, long sinceNanos) {
    long lateNanos = (sinceNanos + scheduler.nowNanos()) / 2;
    CompletionStage<Optional<Excuse>> result = CompletableFuture.completedFuture(Optional.empty());
    // A hung node also exhausts a pool, but then some requests get through and fail differently.
    if (nodes.stream()
        .map(node -> codesSince(node, lateNanos))
        .anyMatch(codes -> codes.size() > 1 || codes.contains("timeout"))) {
      return result;
    }
    long deadlineNanos = scheduler.nowNanos() + TIMEOUT.toNanos();
    // One node at a time, so that the probes do not compete for a pool.
    for (String node : nodes) {
      result =
          result.thenCompose(excuse -> {
            long leftNanos = deadlineNanos - scheduler.nowNanos();
            return excuse.isPresent() || leftNanos <= 0 || codesSince(node, lateNanos).isEmpty()
                ? CompletableFuture.completedFuture(excuse)
                : TimedCall.withTimeout(
                        scheduler,
                        Duration.ofNanos(leftNanos),
                        "diagnosing the driver",
                        () -> clients.diagnose(node, probe))
                    .thenApply(error -> error.map(Excuse.Kind.CLIENT_BUG::because));
          });
    }
    return result.exceptionally(unused -> Optional.empty());
  }

  private List<String> codesSince(String node, long sinceNanos) {
    return errorNanos.getOrDefault(node, Map.of()).entrySet().stream()
        .filter(each -> each.getValue() >= sinceNanos)
        .map(Map.Entry::getKey)
        .toList();
  }
}
