package dev.faultline.harness.nemesis;

import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The services and the state that all steps of a plan share. Confined to the event loop. */
final class StepContext {

  final ClusterAccess access;
  final FaultLog log;
  final PlanClock clock;
  final Triggers triggers;
  final NodeStates nodes;
  final LeaderFinder leaderFinder;
  final ClusterReconciler reconciler;
  final ProtocolWatcher protocol;

  /** The first target of each step that has started, by its id. */
  final Map<String, String> firstTargets = new HashMap<>();

  /** Called whenever a step has ended. */
  final Runnable onStepEnd;

  /** The fault kinds that have been observed to take effect at least once. */
  final Set<FaultKind> effectiveKinds = new HashSet<>();

  /** The number of client writes that the system has acknowledged so far. */
  long acknowledgedWrites;

  /** When a fault last started or stopped. */
  long lastChangeNanos;

  StepContext(ClusterAccess access, FaultLog log, RestartSettings settings, Runnable onStepEnd) {
    this.access = access;
    this.log = log;
    this.onStepEnd = onStepEnd;
    this.clock = new PlanClock(access.loop);
    this.triggers = new Triggers(clock);
    this.nodes = new NodeStates(settings, log);
    this.leaderFinder = new LeaderFinder(access);
    NodeActuator.Listener listener =
        new NodeActuator.Listener() {
          @Override
          public void restarting(String node) {
            log.restarting(node);
          }

          @Override
          public void restarted(String node) {
            access.silentSinceRestart.add(node);
            nodes.recordRestart(node);
            triggers.onEvent(new Trigger.NodeRestarted(node));
          }

          @Override
          public void killFailed(String error) {
            log.killFailed(error);
          }
        };
    this.reconciler =
        new ClusterReconciler(
            access, node -> new NodeActuator(node, access, nodes, settings.wipesData(), listener));
    this.protocol =
        new ProtocolWatcher(
            access,
            link -> reconciler.faults().links().getOrDefault(link, LinkState.HEALTHY).cut(),
            () -> acknowledgedWrites);
  }

  /** Runs {@code task} after {@code delay}, unless all faults are healed first. */
  void schedule(Duration delay, Runnable task) {
    clock.after(delay.toNanos(), task);
  }

  /** Ends any pause of the plan, because the steps that wait for this change must not be late. */
  void faultsChanged() {
    lastChangeNanos = access.loop.nowNanos();
    clock.resume();
  }
}
