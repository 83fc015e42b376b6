package dev.faultline.harness.nemesis;

import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.nemesis.Reconciler.ReconcileResult;
import dev.faultline.nemeses.Cluster;
import dev.faultline.nemeses.NodeCondition;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Brings one node's process into a desired state, such as running, paused or down.
 *
 * <p>A running node is killed or paused immediately, so that all targets of a fault are hit
 * together. Any other transition first queries the node's state and derives the actions from it. A
 * node that exited unexpectedly is reported, never silently restarted. A node that was told to
 * leave the cluster rejoins before it counts as running, whether or not it actually left.
 */
final class NodeActuator implements Reconciler.Actuator<NodeCondition> {

  /** An action on the node, with its name for error messages and a callback for its completion. */
  private record Action(String name, Supplier<CompletionStage<Void>> call, Runnable onSuccess) {

    Action(String name, Supplier<CompletionStage<Void>> call) {
      this(name, call, () -> {});
    }

    /**
     * Returns whether completing this action requires the cluster's agreement, in which case a
     * timeout is not a harness failure.
     */
    boolean needsConsensus() {
      return name.equals(JOIN);
    }
  }

  /** Receives the outcomes that matter to the rest of the plan. */
  interface Listener {
    void restarting(String node);

    void restarted(String node);

    void killFailed(String error);
  }

  private static final String JOIN = "join";
  private static final String LEAVE = "leave";
  private static final String KILL = "kill";

  private final String node;
  private final ClusterAccess access;
  private final Cluster cluster;
  private final NodeStates states;
  private final Listener listener;

  /** Whether a node that a fault has crashed loses all of its data before it is restarted. */
  private final boolean wipesOnRestart;

  private @Nullable NodeCondition cachedCondition = NodeCondition.RUNNING;

  /** Whether the node was told to leave and has not rejoined since. */
  private boolean hasLeftCluster;

  NodeActuator(
      String node,
      ClusterAccess access,
      NodeStates states,
      boolean wipesOnRestart,
      Listener listener) {
    this.node = node;
    this.access = access;
    this.cluster = access.cluster;
    this.states = states;
    this.wipesOnRestart = wipesOnRestart;
    this.listener = listener;
  }

  void invalidateCache() {
    cachedCondition = null;
  }

  @Override
  public void transitionTo(NodeCondition desired, Consumer<ReconcileResult> onDone) {
    if (cachedCondition == NodeCondition.RUNNING && desired != NodeCondition.RUNNING) {
      performInSequence(planTransitionActions(NodeCondition.RUNNING, desired), desired, onDone);
      return;
    }
    access.call(
        () -> cluster.condition(node),
        ClusterAccess.QUERY_TIMEOUT,
        (reported, _) -> {
          NodeCondition observed =
              reported == NodeCondition.EXITED && states.mayRestart(node)
                  ? NodeCondition.DOWN
                  : reported;
          if (observed != null) {
            states.lastObserved.put(node, observed);
          }
          // After the leader's removal, the other members may be unable to answer in time.
          if (observed == NodeCondition.ABSENT
              || (observed == null && cachedCondition == NodeCondition.ABSENT)) {
            states.lastAbsentNanos.put(node, access.loop.nowNanos());
          }
          performInSequence(planTransitionActions(observed, desired), desired, onDone);
        });
  }

  private List<Action> planTransitionActions(
      @Nullable NodeCondition observed, NodeCondition desired) {
    if (observed == NodeCondition.EXITED) {
      states.recordExit(node);
      return List.of();
    }
    if (desired == NodeCondition.ABSENT) {
      hasLeftCluster = true;
      return observed == desired
          ? List.of()
          : List.of(new Action(LEAVE, () -> cluster.leave(node)));
    }
    boolean needsRejoin = hasLeftCluster || observed == NodeCondition.ABSENT;
    if (needsRejoin && desired != NodeCondition.DOWN) {
      return rejoinActions(desired);
    }
    if (observed == desired || observed == NodeCondition.ABSENT) {
      return List.of();
    }
    Action kill = new Action(KILL, () -> cluster.kill(node));
    Action pause = new Action("pause", () -> cluster.pause(node));
    Action resume = new Action("resume", () -> cluster.resume(node));
    Action start =
        new Action(
            "start",
            () -> {
              listener.restarting(node);
              return wipesOnRestart && observed == NodeCondition.DOWN
                  ? cluster.startEmpty(node)
                  : cluster.start(node);
            },
            () -> listener.restarted(node));
    return switch (desired) {
      case DOWN, EXITED, ABSENT -> List.of(kill);
      case PAUSED -> observed == NodeCondition.DOWN ? List.of(start, pause) : List.of(pause);
      case RUNNING ->
          switch (observed) {
            case DOWN -> List.of(start);
            case PAUSED -> List.of(resume);
            // The state is unknown. Whichever action is not needed has no effect.
            case null, default -> List.of(start, resume);
          };
    };
  }

  private List<Action> rejoinActions(NodeCondition desired) {
    Action join =
        new Action(
            JOIN,
            () -> cluster.join(node),
            () -> {
              hasLeftCluster = false;
              listener.restarting(node);
              listener.restarted(node);
            });
    // A node whose removal was refused may be down or paused by another fault.
    Action start = new Action("start", () -> cluster.start(node));
    return desired == NodeCondition.PAUSED
        ? List.of(join, start, new Action("pause", () -> cluster.pause(node)))
        : List.of(join, start, new Action("resume", () -> cluster.resume(node)));
  }

  private void performInSequence(
      List<Action> actions, NodeCondition desired, Consumer<ReconcileResult> onDone) {
    if (actions.isEmpty()) {
      cachedCondition = desired;
      onDone.accept(ReconcileResult.OK);
      return;
    }
    Action action = actions.getFirst();
    access.call(
        action.call(),
        ClusterAccess.ACTION_TIMEOUT,
        (_, error) -> {
          if (error != null) {
            cachedCondition = null;
            onDone.accept(failureResult(action, error));
            return;
          }
          action.onSuccess().run();
          performInSequence(actions.subList(1, actions.size()), desired, onDone);
        });
  }

  private ReconcileResult failureResult(Action action, Throwable error) {
    if (action.needsConsensus() && StageFailure.isTimeout(error)) {
      return ReconcileResult.OK; // Still in progress; later checks of the node reveal a problem.
    }
    String message = node + ": " + action.name() + " failed: " + StageFailure.message(error);
    if (action.name().equals(KILL)) {
      listener.killFailed(message);
    }
    return action.name().equals(JOIN) || action.name().equals(LEAVE)
        ? ReconcileResult.refusedBySystem(message)
        : ReconcileResult.harnessFailure(message);
  }
}
