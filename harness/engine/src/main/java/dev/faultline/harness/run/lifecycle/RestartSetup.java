package dev.faultline.harness.run.lifecycle;

import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.run.events.RunEvent.Refused;
import dev.faultline.harness.run.events.RunEvent.Restarting;
import dev.faultline.harness.run.events.RunEvent.SetupChanged;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.harness.run.health.SetupRunner;
import dev.faultline.harness.run.health.StagedStart;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.system.SetupStep;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the setup steps of nodes that faults have restarted. Confined to the scheduler's thread.
 *
 * <p>While faults are active, a step may fail because of them, so it is repeated until it succeeds.
 * Only a failure of attempts that began after healing is an error.
 */
public final class RestartSetup {

  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  private final RunLog log;
  private final SetupRunner runner;
  private final List<SetupStep> steps;
  private final Duration timeout;

  /** The setup that follows the latest restart of each node. */
  private final Map<String, CompletableFuture<Optional<String>>> pending = new LinkedHashMap<>();

  private boolean isHealed;

  /**
   * Prepares to repeat the steps of {@code request} that run after restarts. If restarts wipe the
   * nodes' data, that includes all steps.
   */
  public RestartSetup(RunRequest request, SetupRunner runner, RunLog log) {
    this(
        request.startStages().stream()
            .flatMap(stage -> stage.setup().stream())
            .filter(step -> step.runsAfterRestart() || request.scenario().faults().wipeOnRestart())
            .toList(),
        request.scenario().recoveryTimeout(),
        runner,
        log);
  }

  /**
   * Prepares to repeat {@code steps}, each time after waiting up to {@code timeout} for the node.
   */
  public RestartSetup(List<SetupStep> steps, Duration timeout, SetupRunner runner, RunLog log) {
    this.steps = steps;
    this.timeout = timeout;
    this.runner = runner;
    this.log = log;
    log.on(Restarting.class, event -> restarted(event.node()));
    log.on(Refused.class, event -> cancel(pending.get(event.exit().node())));
  }

  private static void cancel(@Nullable CompletableFuture<Optional<String>> setup) {
    if (setup != null) {
      setup.complete(Optional.empty());
    }
  }

  private void reportChange() {
    log.append(new SetupChanged(!pending.values().stream().allMatch(Future::isDone)));
  }

  /** Starts the setup of {@code node}, in place of one that is still running. */
  private void restarted(String node) {
    List<SetupStep> nodeSteps = steps.stream().filter(step -> step.nodes().contains(node)).toList();
    if (!nodeSteps.isEmpty()) {
      CompletableFuture<Optional<String>> result = new CompletableFuture<>();
      cancel(pending.put(node, result));
      reportChange();
      var _ = result.thenRun(this::reportChange);
      runner.scheduler().post(() -> runRemainingSteps(node, nodeSteps, result));
    }
  }

  private void runRemainingSteps(
      String node,
      List<SetupStep> remainingSteps,
      CompletableFuture<Optional<String>> stepFailure) {
    if (remainingSteps.isEmpty() || stepFailure.isDone() || runner.watch().isAbandoned()) {
      stepFailure.complete(Optional.empty());
      return;
    }
    boolean beganAfterHealing = isHealed;
    var _ =
        runner
            .untilUp(List.of(node), timeout)
            .thenCompose(up -> runner.run(remainingSteps.getFirst(), node, stepFailure::isDone))
            .whenComplete((done, failure) -> {
              if (failure == null) {
                runRemainingSteps(
                    node, remainingSteps.subList(1, remainingSteps.size()), stepFailure);
              } else if (!beganAfterHealing) {
                runner
                    .scheduler()
                    .after(
                        RETRY_DELAY.toNanos(),
                        () -> runRemainingSteps(node, remainingSteps, stepFailure));
              } else {
                // A node that does not come up at all is left to the recovery check.
                stepFailure.complete(
                    Optional.of(StageFailure.cause(failure))
                        .filter(StagedStart.StageException.class::isInstance)
                        .map(StageFailure::message));
              }
            });
  }

  /**
   * Waits for the pending steps after all faults were healed. Completes with the description of a
   * step that failed, or empty if none did.
   */
  public CompletionStage<Optional<String>> finish() {
    isHealed = true;
    CompletionStage<Optional<String>> firstFailure =
        CompletableFuture.completedFuture(Optional.empty());
    for (CompletableFuture<Optional<String>> result : pending.values()) {
      firstFailure = firstFailure.thenCombine(result, (earlier, later) -> earlier.or(() -> later));
    }
    return firstFailure.whenComplete((failure, _) -> isHealed = false);
  }
}
