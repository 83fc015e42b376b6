package dev.faultline.harness.run.lifecycle;

import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Delays the plan's final restart until every node has caught up, because it would cure a node that
 * hangs. If one does not catch up soon, the restart is skipped, and the usual checks after healing
 * apply to that node.
 */
record FinalRestart(FaultStep step, RunContext run, ReplicaObserver replicas) {
  private static final Duration MAX_WAIT = Duration.ofSeconds(15);

  /** Takes control of the plan's final restart; empty if it has none, or none that must wait. */
  static Optional<FinalRestart> hold(RunContext run, ReplicaObserver replicas) {
    if (!run.scenario.faults().awaitCatchUp() && !replicas.samplesStates()) {
      return Optional.empty();
    }
    String id = FaultSettings.FINAL_RESTART.word();
    run.nemesis.hold(id);
    return run.request.plan().steps().stream()
        .filter(step -> step.id().equals(id))
        .findFirst()
        .map(step -> new FinalRestart(step, run, replicas));
  }

  /** Returns {@code plan} without this restart, which a run is allowed to skip. */
  FaultPlan removeFrom(FaultPlan plan) {
    return new FaultPlan(plan.steps().stream().filter(other -> !other.equals(step)).toList());
  }

  /**
   * Waits for all nodes, and restarts them. The stage never fails, and stays incomplete if an
   * outage ends the plan.
   */
  CompletableFuture<?> perform() {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    run.watch
        .untilReady(run.cluster.roles().all(), MAX_WAIT, run.state.damagedNodes())
        .thenCompose(_ -> replicas.untilCaughtUp(MAX_WAIT))
        .whenComplete((_, failure) -> {
          if (failure == null) {
            // Like any fault, it may take twice its duration to be confirmed.
            long waitNanos = step.duration().multipliedBy(2).toNanos();
            run.nemesis.release(
                step.id(), () -> run.scheduler.after(waitNanos, () -> done.complete(null)));
          } else {
            run.nemesis.skip(step.id(), StageFailure.message(failure));
            done.complete(null);
          }
        });
    return done;
  }
}
