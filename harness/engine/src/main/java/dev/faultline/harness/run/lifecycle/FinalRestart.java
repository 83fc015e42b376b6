package dev.faultline.harness.run.lifecycle;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.nemesis.PlanRunner;
import dev.faultline.harness.run.health.ClusterWatch;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Delays the plan's final restart until every node has caught up, because it would cure a node that
 * hangs. If one does not catch up soon, the restart is skipped, and the usual checks after healing
 * apply to that node.
 */
record FinalRestart(FaultStep step, Scheduler scheduler, PlanRunner nemesis) {

  private static final Duration MAX_WAIT = Duration.ofSeconds(15);

  /** Takes control of the final restart of {@code plan}; empty if it has none. */
  static Optional<FinalRestart> hold(FaultPlan plan, Scheduler scheduler, PlanRunner nemesis) {
    String id = FaultSettings.FINAL_RESTART.word();
    nemesis.hold(id);
    return plan.steps().stream()
        .filter(step -> step.id().equals(id))
        .findFirst()
        .map(step -> new FinalRestart(step, scheduler, nemesis));
  }

  /** Returns {@code plan} without this restart, which a run is allowed to skip. */
  FaultPlan removeFrom(FaultPlan plan) {
    return new FaultPlan(plan.steps().stream().filter(other -> !other.equals(step)).toList());
  }

  /**
   * Waits for the nodes of {@code roles}, and restarts them. The stage never fails, and stays
   * incomplete if an outage ends the plan.
   */
  CompletionStage<?> perform(List<Role> roles, ClusterWatch watch, ReplicaObserver replicas) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    watch
        .untilReady(roles, MAX_WAIT, nemesis.restarts().damagedNodes())
        .thenCompose(unused -> replicas.untilCaughtUp(MAX_WAIT))
        .whenComplete((unused, failure) -> {
          if (failure == null) {
            // Like any fault, it may take twice its duration to be confirmed.
            long waitNanos = step.duration().multipliedBy(2).toNanos();
            nemesis.release(step.id(), () -> scheduler.after(waitNanos, () -> done.complete(null)));
          } else {
            nemesis.skip(step.id(), StageFailure.message(failure));
            done.complete(null);
          }
        });
    return done;
  }
}
